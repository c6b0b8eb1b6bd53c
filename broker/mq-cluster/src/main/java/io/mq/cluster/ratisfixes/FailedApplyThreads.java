package io.mq.cluster.ratisfixes;

import static io.mq.cluster.ratisfixes.RatisGlobals.read;

import io.mq.core.error.Deadlines;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Stops an apply thread that fails while its division is closing. Ratis 3.2.2 waits for that thread to apply all
 * committed entries, and the failed thread spins until it is stopped, so neither would ever end.
 *
 * <p>For example, a full disk makes Ratis close the log when entry 10 is committed and entry 8 is being applied. If mq
 * begins to reopen the log then, the thread fails to read entry 9.
 */
public final class FailedApplyThreads {

    private static final long CHECK_MILLIS = 100;

    private FailedApplyThreads() {}

    /** Runs a task that closes some of the server's divisions, and stops the failed threads that it would wait for. */
    public static void stopDuring(RaftServer server, Deadlines.Task closing) throws IOException {
        List<Division> divisions = divisionsOf(server);
        Runnable check = () -> divisions.forEach(FailedApplyThreads::stopIfFailed);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task ->
                Daemon.newBuilder().setName("mq-apply-check").setRunnable(task).build());
        try {
            var unused = timer.scheduleWithFixedDelay(check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
            closing.run();
        } finally {
            timer.shutdown();
        }
        // The task does not wait for a division that Ratis had already begun to close.
        check.run();
    }

    private static List<Division> divisionsOf(RaftServer server) {
        List<Division> divisions = new ArrayList<>();
        for (RaftGroupId group : server.getGroupIds()) {
            try {
                divisions.add(server.getDivision(group));
            } catch (IOException | RuntimeException e) {
                // The log could not be opened, so it has no apply thread.
            }
        }
        return divisions;
    }

    private static void stopIfFailed(Division division) {
        try {
            MemoizedSupplier<?> memoized = (MemoizedSupplier<?>) field(field(division, "state"), "stateMachineUpdater");
            if (!memoized.isInitialized()) {
                return;
            }
            Object updater = memoized.get();
            // Without a stop index nobody waits yet, and the thread closes the division itself.
            boolean isAwaited = ((AtomicReference<?>) field(updater, "stopIndex")).get() != null;
            if (isAwaited && field(updater, "state").toString().equals("EXCEPTION")) {
                Method stop = updater.getClass().getDeclaredMethod("stop");
                stop.setAccessible(true);
                stop.invoke(updater);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has another apply thread", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        return read(owner.getClass(), name, owner);
    }
}
