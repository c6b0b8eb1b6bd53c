package io.mq.cluster.shard;

import io.mq.cluster.ratis.ForwardedProposal;
import io.mq.cluster.ratis.ProposalOutcome;
import io.mq.cluster.ratis.RatisNode;
import io.mq.cluster.thread.ClusterThreads;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Submits proposals forwarded by other nodes to Ratis, in arrival order. Each shard has its own thread, because Ratis
 * may block the submitting thread.
 *
 * <p>Thread-safe.
 */
public final class ForwardedProposals implements Closeable {

    private static final Logger LOG = System.getLogger(ForwardedProposals.class.getName());

    /** The queue capacity per shard. This exceeds the number of proposals that all other nodes have in flight. */
    private static final int WAITING_MAX = 100;

    private static final long STOP_SECONDS = 2;

    private final RatisNode node;
    private final BooleanSupplier hasSpace;

    /** The single-threaded executor of each shard, by shard name. */
    private final Map<String, ExecutorService> executors;

    /** @param hasSpace whether this node's disk has space for messages */
    public ForwardedProposals(RatisNode node, int shards, BooleanSupplier hasSpace) {
        this.node = node;
        this.hasSpace = hasSpace;
        this.executors = IntStream.range(0, shards)
                .mapToObj(Integer::toString)
                .collect(Collectors.toMap(
                        shard -> shard, shard -> ClusterThreads.boundedPool("mq-proposals-" + shard, 1, WAITING_MAX)));
    }

    /**
     * Queues a forwarded proposal without blocking.
     *
     * @param answer called once with the {@linkplain ProposalOutcome#encoded encoded outcome}
     */
    public void submit(byte[] bytes, Consumer<byte[]> answer) {
        Consumer<ProposalOutcome> reported = outcome -> answer.accept(outcome.encoded());
        try {
            ForwardedProposal proposal = ForwardedProposal.decode(bytes);
            ExecutorService shard = executors.get(proposal.shard());
            if (shard == null) {
                reported.accept(ProposalOutcome.ENDED);
            } else {
                shard.execute(() -> append(proposal, reported));
            }
        } catch (RejectedExecutionException e) {
            reported.accept(ProposalOutcome.BUSY);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Cannot decode a proposal from another node; upgrade the older node", e);
            reported.accept(ProposalOutcome.ENDED);
        }
    }

    private void append(ForwardedProposal proposal, Consumer<ProposalOutcome> answer) {
        // Acks, offsets and the decisions of transactions may use the disk's reserve, as this node's own commands do.
        if (!hasSpace.getAsBoolean() && proposal.carriesMessages()) {
            answer.accept(ProposalOutcome.DISK_FULL);
        } else {
            var _ = node.append(proposal).thenAccept(answer);
        }
    }

    @Override
    public void close() {
        executors.values().forEach(executor -> ClusterThreads.stop(executor, STOP_SECONDS));
    }
}
