package io.mq.core.broker.backup;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.checkpoint.PinnedCheckpoint;
import io.mq.core.command.LogPosition;
import io.mq.core.command.store.CutCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Takes a consistent cut: one checkpoint per shard, such that no effect is saved without its cause. For example, if a
 * consumer publishes a message to one shard and then commits its offset in another, the commit is never saved without
 * the message.
 *
 * <p>One node submits a {@link CutCommand} to every shard. Each replica pauses after that entry until its node has seen
 * the cut in all shards. So no client learns of a command after the cut before all cut commands are committed, and
 * whatever the client does next comes after the cut too.
 *
 * <p>The pause has a timeout, so that an unavailable shard cannot stop the others. The submitting node therefore uses a
 * cut only if it completed within half of that timeout. Only clock rates matter for this, not clock offsets.
 */
final class ConsistentCut {

    private final Shards shards;
    private final LongSupplier nanoClock;

    /** The cut that this node is taking, or null. */
    private volatile Attempt attempt;

    private record Attempt(long epoch, List<CompletableFuture<PinnedCheckpoint>> checkpoints) {}

    /** Call this before the shards start to apply entries. */
    ConsistentCut(Shards shards, LongSupplier nanoClock) {
        this.shards = shards;
        this.nanoClock = nanoClock;
        for (Shard shard : shards.all()) {
            shard.state().store().onCut((cut, position) -> reached(shard, cut, position));
        }
    }

    /** Runs on the shard's apply thread, on every node. */
    private void reached(Shard shard, CutCommand cut, LogPosition position) {
        awaitOtherShards(cut);
        Attempt own = attempt;
        if (own != null && own.epoch == cut.epoch()) {
            shard.data().checkpointer().pinAt(position, shard.journal(), own.checkpoints.get(shard.number()));
        }
    }

    private void awaitOtherShards(CutCommand cut) {
        long start = nanoClock.getAsLong();
        // Polling also notices a shard that passes the cut by installing another replica's state.
        while (shards.all().stream().anyMatch(shard -> shard.state().store().lastCut() < cut.epoch())
                && nanoClock.getAsLong() - start < cut.pauseMax().toNanos()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /**
     * Takes a cut. Must be called by one thread at a time, with a new epoch each time.
     *
     * @return a checkpoint per shard, which the caller must close, or empty if the cut did not complete in time
     */
    Optional<List<PinnedCheckpoint>> take(long epoch, Duration timeout) throws IOException {
        if (shards.count() == 1) {
            return Optional.of(List.of(shards.catalog()
                    .data()
                    .checkpointer()
                    .pinNow(shards.catalog().journal())));
        }
        List<CompletableFuture<PinnedCheckpoint>> checkpoints = Stream.generate(
                        CompletableFuture<PinnedCheckpoint>::new)
                .limit(shards.count())
                .toList();
        attempt = new Attempt(epoch, checkpoints);
        boolean isTaken = false;
        try {
            boolean isInTime = submit(epoch, timeout);
            for (Shard shard : shards.all()) {
                shard.data().checkpoint();
            }
            isTaken = isInTime && checkpoints.stream().allMatch(CompletableFuture::isDone);
            return isTaken
                    ? Optional.of(
                            checkpoints.stream().map(CompletableFuture::join).toList())
                    : Optional.empty();
        } finally {
            attempt = null;
            if (!isTaken) {
                abandon(checkpoints);
            }
        }
    }

    private boolean submit(long epoch, Duration timeout) {
        CutCommand cut = new CutCommand(epoch, timeout.multipliedBy(2));
        long start = nanoClock.getAsLong();
        List<CompletableFuture<Boolean>> results = shards.all().stream()
                .map(shard -> shard.journal()
                        .submit(cut)
                        .exceptionally(failure -> false)
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS))
                .toList();
        return results.stream().allMatch(CompletableFuture::join) && nanoClock.getAsLong() - start <= timeout.toNanos();
    }

    private static void abandon(List<CompletableFuture<PinnedCheckpoint>> checkpoints) {
        for (CompletableFuture<PinnedCheckpoint> checkpoint : checkpoints) {
            if (!checkpoint.completeExceptionally(new CancellationException())) {
                checkpoint.join().files().close();
            }
        }
    }
}
