package io.mq.cluster.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * The file in which Ratis stores a replica's term and vote. On a full disk, Ratis replaces it with an empty file, but
 * keeps the previous content in memory. That content is still valid, because Ratis sends no vote before it is stored.
 */
final class VoteFile {

    static final String NAME = "raft-meta";

    private VoteFile() {}

    /** @param current the directory of the log's segment files */
    static boolean isEmpty(Disk disk, Path current) throws IOException {
        Path file = current.resolve(NAME);
        return disk.exists(file) && disk.size(file) == 0;
    }

    /** Durably restores an empty file. The replica's log must be closed. */
    static void restore(Division replica, Path current) throws IOException {
        Disk disk = new NioDisk();
        // Ratis grants votes under this lock, and a request may have arrived just before the log was closed.
        synchronized (replica) {
            if (!isEmpty(disk, current)) {
                return;
            }
            RaftStorageMetadata stored =
                    replica.getRaftStorage().getMetadataFile().getMetadata();
            Properties properties = new Properties();
            properties.setProperty("term", Long.toString(stored.getTerm()));
            properties.setProperty("votedFor", stored.getVotedFor().toString());
            StringWriter text = new StringWriter();
            properties.store(text, "");
            disk.replace(current.resolve(NAME), text.toString().getBytes(StandardCharsets.UTF_8));
        }
    }
}
