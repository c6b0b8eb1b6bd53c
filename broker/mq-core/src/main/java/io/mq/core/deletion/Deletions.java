package io.mq.core.deletion;

import io.mq.core.message.topic.Topic;
import io.mq.core.task.Action;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Every decision to delete messages, groups or objects passes through this class. It skips the deletions that are on
 * hold, and logs and counts the others. Replicas and checkpoints only carry out what has passed here.
 *
 * <p>Thread-safe.
 */
public final class Deletions {

    private static final Logger LOG = System.getLogger(Deletions.class.getName());

    /** Further deletions for the same reason are logged at debug level. Each busy queue deletes in every check. */
    private static final int LINES_PER_WINDOW = 1000;

    private static final Duration WINDOW = Duration.ofMinutes(1);

    private static final String RETENTION_HOLD =
            "retention is on hold after a restore or recovery; run 'mq cluster resume-retention' to end the hold";

    private static final class Tally {
        long total;
        long windowStartNanos;
        int lines;
        long unlogged;
    }

    private final Predicate<Optional<Topic>> isRetentionHeld;
    private final LongSupplier nanoClock;
    private final Map<DeletionReason, Tally> tallies = new EnumMap<>(DeletionReason.class);
    private volatile Supplier<Optional<String>> storeHold = Optional::empty;

    /** @param isRetentionHeld tests whether the retention hold covers a topic or, without one, whether it is active */
    public Deletions(Predicate<Optional<Topic>> isRetentionHeld, LongSupplier nanoClock) {
        this.isRetentionHeld = isRetentionHeld;
        this.nanoClock = nanoClock;
    }

    /**
     * Holds all deletions that involve the object store, even requested ones, while the supplier returns a cause.
     *
     * @param cause must not block
     */
    public void holdStoreWhile(Supplier<Optional<String>> cause) {
        storeHold = cause;
    }

    /** Returns why a deletion must not happen now. */
    public Optional<String> findHold(Deletion deletion) {
        return (deletion.involvesStore() ? storeHold.get() : Optional.<String>empty())
                .or(() -> deletion.reason().isRule() && isRetentionHeld.test(deletion.topic())
                        ? Optional.of(RETENTION_HOLD)
                        : Optional.empty());
    }

    /** Deletes on the calling thread. Returns false if the deletion is on hold. */
    public boolean tryRun(Deletion deletion, Action action) throws IOException {
        if (findHold(deletion).isPresent()) {
            return false;
        }
        action.run();
        record(deletion);
        return true;
    }

    /** Starts a deletion. The result is false if the deletion is on hold. */
    public CompletableFuture<Boolean> trySubmit(Deletion deletion, Supplier<? extends CompletableFuture<?>> action) {
        return trySubmitPartial(deletion, () -> action.get().thenApply(result -> Optional.of(deletion)));
    }

    /** Like {@link #trySubmit}, for an action that may delete less than intended. It returns what it has deleted. */
    public CompletableFuture<Boolean> trySubmitPartial(
            Deletion intended, Supplier<CompletableFuture<Optional<Deletion>>> action) {
        if (findHold(intended).isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        return action.get().thenApply(deleted -> {
            deleted.ifPresent(this::record);
            return deleted.isPresent();
        });
    }

    /** Starts a deletion outside the object store that a user has requested. No hold applies to it. */
    public <T> CompletableFuture<T> submitRequested(String what, Supplier<CompletableFuture<T>> action) {
        return action.get().thenApply(result -> {
            record(Deletion.of(DeletionReason.REQUEST, what));
            return result;
        });
    }

    /** Returns the number of deletions that this node has decided since its start. */
    public synchronized long count(DeletionReason reason) {
        return tally(reason).total;
    }

    private Tally tally(DeletionReason reason) {
        return tallies.computeIfAbsent(reason, absent -> new Tally());
    }

    private synchronized void record(Deletion deletion) {
        DeletionReason reason = deletion.reason();
        Tally tally = tally(reason);
        long now = nanoClock.getAsLong();
        if (tally.total++ == 0 || now - tally.windowStartNanos >= WINDOW.toNanos()) {
            tally.windowStartNanos = now;
            tally.lines = 0;
        }
        String line = "Deleted " + deletion.what() + " (" + reason.label() + ": " + reason.proof() + ")";
        if (tally.lines++ >= LINES_PER_WINDOW) {
            tally.unlogged++;
            LOG.log(Level.DEBUG, line);
            return;
        }
        String omitted = "; %d earlier deletions for this reason were logged at debug level".formatted(tally.unlogged);
        LOG.log(
                reason == DeletionReason.LOST ? Level.WARNING : Level.INFO,
                tally.unlogged == 0 ? line : line + omitted);
        tally.unlogged = 0;
    }
}
