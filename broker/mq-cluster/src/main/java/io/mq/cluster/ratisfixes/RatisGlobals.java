package io.mq.cluster.ratisfixes;

import io.mq.core.error.Deployment;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeoutTimer;

/** Controls the static state of Ratis, which assumes that it owns the JVM. */
public final class RatisGlobals {

    /** Ratis sets this system property to false, which is also the default of its Netty. */
    private static final String CACHE_PROPERTY = "org.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads";

    private static final long STOP_SECONDS = 3;

    private static boolean isInitialized;

    private RatisGlobals() {}

    /** Makes Ratis throw where it would exit the JVM, and undoes what its static initializers do to the JVM. */
    public static synchronized void initialize() {
        if (isInitialized) {
            return;
        }
        // The first use of ExitUtils installs a default handler that exits on any thread's uncaught exception.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
        if (System.getProperty(CACHE_PROPERTY) == null) {
            var _ = new GrpcFactory(new Parameters());
            System.clearProperty(CACHE_PROPERTY);
        }
        isInitialized = true;
    }

    /**
     * Keeps gRPC's shared pools for {@link #stopThreads}. Call this before closing the last server. gRPC otherwise forgets
     * a pool one second after its last use, but its threads run on and load classes two seconds later.
     */
    public static void retainThreads() throws ReflectiveOperationException {
        if (Deployment.contains(TimeoutTimer.class)) {
            Object holder = read(SharedResourceHolder.class, "holder", null);
            synchronized (holder) {
                for (Object resource : instances(holder).keySet()) {
                    var _ = SharedResourceHolder.get((SharedResourceHolder.Resource<?>) resource);
                }
            }
        }
    }

    /** Ends the threads that outlive a Ratis server. No server can run in this class loader afterwards. */
    public static void stopThreads() throws ReflectiveOperationException {
        if (Deployment.contains(TimeoutTimer.class)) {
            stopSharedPools();
            stop(timers());
        }
    }

    /** Waits for the running tasks too, which {@link Timer#cancel} does not, because they may still load classes. */
    static void stop(List<Timer> timers) {
        CountDownLatch stopped = new CountDownLatch(timers.size());
        for (Timer timer : timers) {
            TimerTask last = new TimerTask() {
                @Override
                public void run() {
                    timer.cancel();
                    stopped.countDown();
                }
            };
            try {
                timer.schedule(last, 0);
            } catch (IllegalStateException alreadyStopped) {
                stopped.countDown();
            }
        }
        var _ = Uninterruptibles.awaitUninterruptibly(stopped, STOP_SECONDS, TimeUnit.SECONDS);
        timers.forEach(Timer::cancel);
    }

    /**
     * Stops the pools of the gRPC inside Ratis. gRPC would stop some of them seconds later, when the server no longer
     * loads this application's classes, and others never.
     */
    private static void stopSharedPools() throws ReflectiveOperationException {
        for (ExecutorService pool : sharedPools()) {
            if (pool instanceof EventLoopGroup loops) {
                loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
            } else {
                pool.shutdownNow();
                var _ = Uninterruptibles.awaitTerminationUninterruptibly(pool, 1, TimeUnit.SECONDS);
            }
        }
    }

    /** Returns the event loops first, because they hand work to the other pools while they close connections. */
    static List<ExecutorService> sharedPools() throws ReflectiveOperationException {
        Object holder = read(SharedResourceHolder.class, "holder", null);
        List<ExecutorService> pools = new ArrayList<>();
        synchronized (holder) {
            for (Object instance : instances(holder).values()) {
                if (read(instance.getClass(), "payload", instance) instanceof ExecutorService pool) {
                    pools.add(pool instanceof EventLoopGroup ? 0 : pools.size(), pool);
                }
            }
            if (read(SharedResourceHolder.class, "destroyer", holder) instanceof ExecutorService destroyer) {
                pools.add(destroyer);
            }
        }
        return pools;
    }

    private static Map<?, ?> instances(Object holder) throws ReflectiveOperationException {
        return (Map<?, ?>) read(SharedResourceHolder.class, "instances", holder);
    }

    static List<Timer> timers() throws ReflectiveOperationException {
        List<?> suppliers = (List<?>) read(TimeoutTimer.class, "timers", TimeoutTimer.getInstance());
        return suppliers.stream()
                .map(each -> (Timer) ((Supplier<?>) each).get())
                .toList();
    }

    /** Reads a private field of Ratis or its gRPC. */
    static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Returns a private method of Ratis. */
    static Method method(Class<?> type, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = type.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    /** Returns the error for a private member that this version of Ratis lacks. The cause names the member. */
    static IllegalStateException unknownVersion(ReflectiveOperationException cause) {
        return new IllegalStateException("this version of Ratis is not supported", cause);
    }
}
