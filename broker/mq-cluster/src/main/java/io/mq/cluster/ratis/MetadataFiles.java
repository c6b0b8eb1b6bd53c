package io.mq.cluster.ratis;

import io.mq.core.file.Disk;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * The files in which Ratis stores a replica's vote and its Raft configuration. On a full disk, Ratis replaces them with
 * empty files, so they must be restored from memory.
 *
 * @param current the directory of the log's segment files
 * @param configuration the last configuration entry that was applied since the log was opened
 */
record MetadataFiles(Disk disk, Path current, Optional<LogEntryProto> configuration) {

    static final String VOTE = "raft-meta";
    static final String CONFIGURATION = "raft-meta.conf";

    static boolean isEmpty(Disk disk, Path file) throws IOException {
        return disk.status(file).filter(found -> found.bytes() == 0).isPresent();
    }

    boolean areErased() throws IOException {
        return isEmpty(disk, current.resolve(VOTE)) || isConfigurationErased();
    }

    private boolean isConfigurationErased() throws IOException {
        return configuration.isPresent() && isEmpty(disk, current.resolve(CONFIGURATION));
    }

    /** Durably restores the empty files. The replica's log must be closed. */
    void restore(Division replica) throws IOException {
        // Ratis grants votes under this lock, and a request may have arrived just before the log was closed.
        synchronized (replica) {
            if (isEmpty(disk, current.resolve(VOTE))) {
                // The previous vote is still valid, because Ratis sends none before it is stored.
                disk.replace(
                        current.resolve(VOTE),
                        encode(replica.getRaftStorage().getMetadataFile().getMetadata()));
            }
        }
        if (isConfigurationErased()) {
            disk.replace(
                    current.resolve(CONFIGURATION), configuration.orElseThrow().toByteArray());
        }
    }

    private static byte[] encode(RaftStorageMetadata vote) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(vote.getTerm()));
        properties.setProperty("votedFor", vote.getVotedFor().toString());
        StringWriter text = new StringWriter();
        properties.store(text, "");
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
