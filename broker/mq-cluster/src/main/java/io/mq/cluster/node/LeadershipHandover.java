package io.mq.cluster.node;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.shard.ShardComponents;
import io.mq.cluster.thread.ClusterThreads;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Transfers leadership of this node's shards before a shutdown, so that clients do not have to wait for failure
 * detection.
 */
final class LeadershipHandover {

    private static final Logger LOG = System.getLogger(LeadershipHandover.class.getName());

    /** Leaves the grace period for calls within the default {@code mq.shutdown-timeout}. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /** Long enough for clients and forwarding nodes to learn the new leaders, and to move their streams. */
    private static final Duration REDIRECT_TIME = Duration.ofMillis(500);

    /** Ratis may block, which must not stop the timer thread that enforces the timeout. */
    private static final Executor RETRIES = ClusterThreads.threadPerTask("mq-handover");

    private final List<ShardComponents> shardComponents;
    private final Peers peers;
    private final Runnable announceDraining;
    private boolean hasRun;

    /** @param announceDraining keeps the cluster coordinator from moving shards back to this node */
    LeadershipHandover(List<ShardComponents> shardComponents, Peers peers, Runnable announceDraining) {
        this.shardComponents = shardComponents;
        this.peers = peers;
        this.announceDraining = announceDraining;
    }

    /** Like {@link #run}, and then gives clients time to follow the shards. */
    synchronized void runAndRedirect() {
        if (run()) {
            after(REDIRECT_TIME).join();
        }
    }

    /**
     * Transfers each shard that this node leads to the most up-to-date voter, preferring nodes that are eligible to
     * lead. If that fails, the remaining replicas elect a leader later. Only the first call has an effect.
     *
     * @return whether any shard has moved
     */
    synchronized boolean run() {
        if (hasRun) {
            return false;
        }
        hasRun = true;
        List<ShardComponents> led = shardComponents.stream()
                .filter(each -> statusIfLeading(each).isPresent())
                .toList();
        announceDraining.run();
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        CompletableFuture.allOf(led.stream()
                        .map(components -> transfer(components, deadlineNanos)
                                .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                                .exceptionally(failure -> logFailure(components, failure)))
                        .toArray(CompletableFuture[]::new))
                .join();
        return led.stream().anyMatch(each -> statusIfLeading(each).isEmpty());
    }

    /** Retries while there is an eligible voter, because Ratis refuses a transfer while another one is pending. */
    private CompletableFuture<Void> transfer(ShardComponents components, long deadlineNanos) {
        Optional<ShardStatus> status = statusIfLeading(components);
        Optional<String> eligible = status.flatMap(shard -> successor(shard, NodeInfo::mayLead));
        return eligible.or(() -> status.flatMap(shard -> successor(shard, node -> true)))
                .map(next -> transferTo(components, next))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .exceptionallyCompose(failure -> eligible.isPresent() && System.nanoTime() - deadlineNanos < 0
                        ? after(RETRY_DELAY).thenComposeAsync(waited -> transfer(components, deadlineNanos), RETRIES)
                        : CompletableFuture.failedFuture(failure));
    }

    private static CompletableFuture<Void> transferTo(ShardComponents components, String peerId) {
        try {
            return components.membership().transfer(peerId);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Optional<ShardStatus> statusIfLeading(ShardComponents components) {
        try {
            return components.replica().exists()
                    ? Optional.of(components.replica().status()).filter(ShardStatus::isLeading)
                    : Optional.empty();
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "The Raft log is closed, so there is no leadership to transfer", e);
            return Optional.empty();
        }
    }

    private Optional<String> successor(ShardStatus status, Predicate<NodeInfo> which) {
        return status.mostUpToDateVoter(
                peers.present().stream().filter(which).map(NodeInfo::peerId).toList());
    }

    private static CompletableFuture<Void> after(Duration delay) {
        return new CompletableFuture<Void>().completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static Void logFailure(ShardComponents components, Throwable failure) {
        LOG.log(
                Level.INFO,
                "Could not transfer leadership of shard {0}, so the other nodes will elect a leader: {1}",
                components.shard(),
                failure.toString());
        return null;
    }
}
