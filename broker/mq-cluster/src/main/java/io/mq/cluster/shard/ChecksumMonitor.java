package io.mq.cluster.shard;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodePoll;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.Peers;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.storage.directory.Watermark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Detects whether this node's replica of a shard has diverged, by comparing its checksums with those of the other
 * replicas after each checkpoint. A node only ever marks its own replica as diverged. The mark survives restarts, and
 * is cleared when the replica matches a majority again, for example after installing a snapshot.
 *
 * <p>Confined to one thread, and never blocks on another node. Any thread may read the results.
 */
public final class ChecksumMonitor {

    private static final Logger LOG = System.getLogger(ChecksumMonitor.class.getName());

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How many times to repeat the comparison before reporting a dispute, which is a mismatch where no checksum has a
     * majority. A retry often settles it, because the replica that breaks the tie may just be one entry behind.
     */
    private static final int DISPUTE_RETRIES = 12;

    private static final String DIVERGED =
            "the replica of shard %s has diverged: at index %d, its checksum differs from the majority's, so it cannot lead; keep its data directory, which may have the only copy of some data, and follow docs/how-to/recover-lost-messages.md";

    private static final String DISPUTED =
            "the replicas of shard %s differ: at index %d, this node's checksum differs from that of %s, and no majority agrees on a checksum; start the missing nodes or add a node, and keep all data directories";

    private final String shard;
    private final ShardData data;
    private final Supplier<Peers> peers;
    private final Watermark divergence;

    /** The other replicas' checksums. Null while no comparison is in progress. */
    private CompletableFuture<Map<NodeInfo, NavigableMap<Long, Long>>> answers;

    private NavigableMap<Long, Long> own = new TreeMap<>();
    private long comparedCheckpoint;
    private int retries;
    private Set<String> reported = Set.of();

    /** The log index at which this replica diverged, or 0 if it has not diverged. */
    private volatile long divergedIndex;

    private volatile long disputedIndex;
    private volatile long confirmedIndex;
    private volatile Optional<String> dispute = Optional.empty();

    private ChecksumMonitor(String shard, ShardData data, Supplier<Peers> peers, Watermark divergence) {
        this.shard = shard;
        this.data = data;
        this.peers = peers;
        this.divergence = divergence;
    }

    /** Creates the monitor, and loads any divergence recorded before the last restart. */
    public static ChecksumMonitor open(String shard, ShardData data, Supplier<Peers> peers, Watermark divergence) {
        ChecksumMonitor monitor = new ChecksumMonitor(shard, data, peers, divergence);
        try {
            monitor.divergedIndex = divergence.read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return monitor;
    }

    /** Encodes the response to {@link NodeRequest.AskChecksums}. */
    public static byte[] encode(NavigableMap<Long, Long> samples) {
        ByteBuffer bytes = ByteBuffer.allocate(samples.size() * 2 * Long.BYTES);
        samples.forEach((index, checksum) -> bytes.putLong(index).putLong(checksum));
        return bytes.array();
    }

    private static NavigableMap<Long, Long> decode(byte[] answer) {
        NavigableMap<Long, Long> samples = new TreeMap<>();
        for (ByteBuffer bytes = ByteBuffer.wrap(answer); bytes.remaining() >= 2 * Long.BYTES; ) {
            samples.put(bytes.getLong(), bytes.getLong());
        }
        return samples;
    }

    /** @param members the reachable nodes of this cluster */
    public void step(NodeInfo self, List<NodeInfo> members, Set<String> replicas) throws IOException {
        if (replicas.size() == 1) {
            dispute = Optional.empty();
        }
        long checkpoint = data.checkpointer().completedNanos();
        boolean isDue = checkpoint != comparedCheckpoint || retries > 0;
        if (answers == null && isDue && replicas.contains(self.peerId())) {
            List<NodeInfo> others = members.stream()
                    .filter(node ->
                            replicas.contains(node.peerId()) && !node.peerId().equals(self.peerId()))
                    .toList();
            own = others.isEmpty() ? new TreeMap<>() : data.state().checksum().samples();
            // Just after startup, the other nodes are not discovered yet, and the next step tries again.
            if (!own.isEmpty()) {
                NodeRequest request = new NodeRequest.AskChecksums(shard);
                answers = NodePoll.start(peers.get(), others, request, ASK_TIMEOUT, ChecksumMonitor::decode);
                comparedCheckpoint = checkpoint;
            }
        }
        if (answers != null && answers.isDone()) {
            Map<String, NavigableMap<Long, Long>> others = new HashMap<>();
            answers.join().forEach((node, checksums) -> others.put(node.nodeId(), checksums));
            answers = null;
            handleComparison(ChecksumComparison.of(own, others, replicas.size()));
        }
    }

    private void handleComparison(ChecksumComparison comparison) throws IOException {
        if (comparison.kind() == ChecksumComparison.Kind.DISPUTED && dispute.isEmpty() && retries++ < DISPUTE_RETRIES) {
            return;
        }
        retries = 0;
        switch (comparison.kind()) {
            case CONFIRMED -> confirmed(comparison);
            case DIVERGED -> diverged(comparison.index());
            case DISPUTED -> disputed(comparison);
            case UNKNOWN -> {}
        }
    }

    private void confirmed(ChecksumComparison comparison) throws IOException {
        confirmedIndex = Math.max(confirmedIndex, comparison.index());
        if (comparison.index() >= disputedIndex) {
            dispute = Optional.empty();
        }
        if (divergedIndex > 0 && comparison.index() >= divergedIndex) {
            divergence.clear();
            divergedIndex = 0;
            LOG.log(Level.INFO, "The replica of shard {0} agrees with the majority again", shard);
        }
        if (!comparison.differing().isEmpty() && !comparison.differing().equals(reported)) {
            LOG.log(
                    Level.WARNING,
                    "The replicas of shard {0} on {1} differ from the majority",
                    shard,
                    comparison.differing());
        }
        reported = comparison.differing();
    }

    private void diverged(long index) {
        dispute = Optional.empty();
        if (divergedIndex == 0) {
            divergence.advanceTo(index);
            divergedIndex = index;
            LOG.log(Level.ERROR, whyDiverged().orElseThrow());
        }
    }

    private void disputed(ChecksumComparison comparison) {
        if (dispute.isEmpty() && divergedIndex == 0) {
            disputedIndex = comparison.index();
            dispute = Optional.of(
                    DISPUTED.formatted(shard, comparison.index(), String.join(", ", comparison.differing())));
            LOG.log(Level.ERROR, dispute.orElseThrow());
        }
    }

    // --- called from any thread ---

    /** Returns the problem description if this replica has diverged and therefore must not lead. */
    public Optional<String> whyDiverged() {
        long index = divergedIndex;
        return index == 0 ? Optional.empty() : Optional.of(DIVERGED.formatted(shard, index));
    }

    /**
     * Returns the problem description if the replicas differ and no checksum has a majority. It is then unknown which
     * replicas are wrong. They all keep running, because excluding them all would stop the shard.
     */
    Optional<String> dispute() {
        return dispute;
    }

    /**
     * Returns the log index at which this replica's checksum mismatch (a divergence or a dispute) was found, or 0 if
     * there is no mismatch.
     */
    public long mismatchIndex() {
        return dispute.isPresent() ? disputedIndex : divergedIndex;
    }

    /** Returns the highest log index at which a majority is known to match this replica. */
    public long confirmedIndex() {
        return confirmedIndex;
    }
}
