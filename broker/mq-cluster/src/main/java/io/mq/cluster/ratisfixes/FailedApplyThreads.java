package io.mq.cluster.ratisfixes;

import static io.mq.cluster.ratisfixes.RatisGlobals.read;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Stops an apply thread that fails while its division is closing. Ratis waits for that thread to apply all
 * committed entries, and the failed thread spins until it is stopped, so neither would ever end.
 *
 * <p>For example, a full disk makes Ratis close the log when entry 10 is committed and entry 8 is being applied. If mq
 * begins to close the division then, the thread fails to read entry 9.
 */
public final class FailedApplyThreads {

    private static final long CHECK_MILLIS = 100;

    /** While an apply thread hangs, for example in a disk write, its division may be closed any number of times. */
    private static final Set<Thread> WATCHED = ConcurrentHashMap.newKeySet();

    private FailedApplyThreads() {}

    /**
     * Watches a division's apply thread, if it has one. Call this before closing the division. The watching thread ends
     * with the apply thread, which may be after the close returns, because Ratis does not wait for a division that is
     * already closing.
     */
    public static void watch(RaftServer server, RaftGroupId group) {
        try {
            Object state = field(server.getDivision(group), "state");
            MemoizedSupplier<?> updater = (MemoizedSupplier<?>) field(state, "stateMachineUpdater");
            if (!updater.isInitialized()) {
                return;
            }
            Thread apply = (Thread) field(updater.get(), "updater");
            if (apply.isAlive() && WATCHED.add(apply)) {
                Daemon.newBuilder()
                        .setName("mq-apply-check")
                        .setRunnable(() -> stopOnFailure(updater.get(), apply))
                        .build()
                        .start();
            }
        } catch (IOException e) {
            // The log is not open, so it has no apply thread.
        } catch (ReflectiveOperationException e) {
            throw RatisGlobals.unknownVersion(e);
        }
    }

    private static void stopOnFailure(Object updater, Thread apply) {
        try {
            while (apply.isAlive()) {
                // Without a stop index nobody waits yet, and the thread closes the division itself.
                boolean isAwaited = ((AtomicReference<?>) field(updater, "stopIndex")).get() != null;
                if (isAwaited && field(updater, "state").toString().equals("EXCEPTION")) {
                    RatisGlobals.method(updater.getClass(), "stop").invoke(updater);
                }
                apply.join(CHECK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ReflectiveOperationException e) {
            throw RatisGlobals.unknownVersion(e);
        } finally {
            WATCHED.remove(apply);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        return read(owner.getClass(), name, owner);
    }
}
