package io.mq.cluster.ratis;

import io.mq.core.tls.LiveCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of this node's Ratis server.
 *
 * @param peerId the Raft peer id. A node that has lost its data gets a new id, because it no longer knows which votes
 *     it cast under the old id.
 * @param directory the directory for the Raft logs of all shards; created if missing
 * @param host the address on which this node listens and at which other nodes reach it
 * @param entryBytesMax the largest entry that this node's settings allow; entries from other nodes may be larger
 * @param shards the number of Raft logs that share the node's memory
 * @param electionTimeout the minimum time that a follower waits for the leader before it starts an election; the
 *     maximum is twice as long
 * @param certificates empty if replicas communicate without TLS
 */
public record RatisConfig(
        String peerId,
        Path directory,
        String host,
        int port,
        int entryBytesMax,
        int shards,
        Duration electionTimeout,
        Optional<LiveCertificates> certificates) {

    String address() {
        return host + ":" + port;
    }

    /** Returns the Ratis storage directory, which has one subdirectory per shard. */
    Path logs() {
        return directory.resolve("shards");
    }
}
