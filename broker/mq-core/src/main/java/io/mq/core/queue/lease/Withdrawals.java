package io.mq.core.queue.lease;

import io.mq.core.error.BrokerException;
import io.mq.core.message.QueueId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the commands that take damaged messages from a member before they are delivered. Such a command also revokes
 * the leases of later messages with the same key, which may already be in the member's batches.
 *
 * <p>Suppose that offsets 11 and 14 have one key and are leased together, and 11 turns out to be damaged. Parking 11
 * blocks 14 again. If 14 were still delivered, it would overtake 11, and its ack would fail.
 */
final class Withdrawals {
    /** Keeps a shard that cannot commit from holding up the member's messages of other shards. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private final boolean takesKeyRuns;
    private final Map<QueueId, CompletableFuture<Void>> applied = new HashMap<>();

    /** @param takesKeyRuns if false, the member never has two messages of a key, so nothing is tracked */
    Withdrawals(boolean takesKeyRuns) {
        this.takesKeyRuns = takesKeyRuns;
    }

    synchronized void add(QueueId queue, CompletableFuture<?> command) {
        if (!takesKeyRuns) {
            return;
        }
        CompletableFuture<Void> added = CompletableFuture.allOf(command)
                .orTimeout(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(failure -> {
                    // The member may still own the key, and would get its later messages. A new member does not.
                    throw BrokerException.notLeading("a damaged message could not be parked; retry");
                });
        applied.merge(queue, added, CompletableFuture::allOf);
    }

    /**
     * Returns a future that completes when all commands for the shares' queues have been applied, or empty if there has
     * been none. Once a command has failed, the future always fails.
     */
    synchronized Optional<CompletableFuture<Void>> whenApplied(List<LeasedBatch.Share> shares) {
        return applied.isEmpty()
                ? Optional.empty()
                : shares.stream()
                        .map(share -> applied.get(share.queue()))
                        .filter(Objects::nonNull)
                        .reduce(CompletableFuture::allOf);
    }
}
