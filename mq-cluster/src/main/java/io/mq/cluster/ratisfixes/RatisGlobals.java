package io.mq.cluster.ratisfixes;

import io.mq.core.error.Deployment;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Timer;
import java.util.function.Supplier;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeoutTimer;

/** Controls the static state of Ratis, which assumes that it owns the JVM. */
public final class RatisGlobals {

    private static boolean isExitDisabled;

    private RatisGlobals() {}

    /** Makes Ratis throw an exception where it would exit the JVM. */
    public static synchronized void disableExit() {
        if (isExitDisabled) {
            return;
        }
        // The first use of ExitUtils installs a default handler that exits on any thread's uncaught exception.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
        isExitDisabled = true;
    }

    /** Ends the timer threads that outlive a Ratis server. No server can run in this class loader afterwards. */
    public static void stopTimers() throws ReflectiveOperationException {
        if (Deployment.contains(TimeoutTimer.class)) {
            timers().forEach(Timer::cancel);
        }
    }

    /** Uses reflection, because Ratis has no method that stops its timers. */
    static List<Timer> timers() throws ReflectiveOperationException {
        Field field = TimeoutTimer.class.getDeclaredField("timers");
        field.setAccessible(true);
        List<?> suppliers = (List<?>) field.get(TimeoutTimer.getInstance());
        return suppliers.stream().map(each -> (Timer) ((Supplier<?>) each).get()).toList();
    }
}
