package io.mq.bench.peers.nats;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the nats-server executable. */
final class NatsExecutable {

    private static final String NAME = "nats-server";

    /**
     * Debian installs nats-server in this directory. It is searched explicitly, because only root has it on the PATH.
     */
    private static final String DEBIAN = "/usr/sbin";

    private NatsExecutable() {}

    static Optional<Path> find() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(Stream.of(path.split(File.pathSeparator)), Stream.of(DEBIAN))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, NAME))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
