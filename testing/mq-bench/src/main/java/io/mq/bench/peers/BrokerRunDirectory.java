package io.mq.bench.peers;

import io.mq.bench.server.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory for one run of one broker. Closing it deletes it recursively. */
record BrokerRunDirectory(Path path) implements Closeable {

    static BrokerRunDirectory create(Path parent) throws IOException {
        return new BrokerRunDirectory(Files.createTempDirectory(parent, "mq-bench-peers"));
    }

    @Override
    public void close() throws IOException {
        Directories.delete(path);
    }
}
