package io.mq.embedded.internal.node;

import io.mq.core.error.Deadlines;
import io.mq.ejb.derby.DerbyCheckpointStore;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MqProto;
import io.netty.channel.epoll.Epoll;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.File;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.xerial.snappy.SnappyLoader;

/** Prepares the libraries that the brokers of a JVM share, and removes their threads and files after the last broker. */
final class SharedLibraries {

    /** The threads have been told to stop, so they need this long only if they hang. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Threads that have outlived a broker, and are not awaited again. For example, a thread that the application's log
     * handler starts for one of the broker's records inherits the broker's class loader.
     */
    private static final Set<Thread> SURVIVORS = Collections.newSetFromMap(new WeakHashMap<>());

    private static int brokers;

    private SharedLibraries() {}

    static synchronized void acquire() {
        brokers++;
    }

    /**
     * Initializes the listeners' largest classes on another core, while the caller opens the broker. Wait for the
     * result before starting a listener, because two threads that initialize the same classes can deadlock.
     */
    static CompletableFuture<Void> preload(boolean servesKafka) {
        Runnable load = () -> {
            MessageQueueServiceGrpc.getServiceDescriptor();
            AdminServiceGrpc.getServiceDescriptor();
            var _ = MqProto.getDescriptor();
            Epoll.isAvailable();
            if (servesKafka) {
                ApiKeys.brokerApis();
            }
        };
        return CompletableFuture.runAsync(load, task -> new Thread(task, "mq-preload").start());
    }

    static synchronized void release() {
        if (--brokers > 0) {
            return;
        }
        DerbyCheckpointStore.stopEngine();
        deleteSnappyLibrary();
        try {
            awaitThreads();
            stopNettyThread();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Netty's global thread would idle for another second, but checks for its end when it is interrupted. One interrupt
     * is not enough, because it has no effect while a task is queued.
     */
    private static void stopNettyThread() throws InterruptedException {
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, GlobalEventExecutor.INSTANCE)
                .join();
        while (thread.isAlive() && System.nanoTime() - deadline < 0) {
            thread.interrupt();
            thread.join(1);
        }
    }

    /** Snappy unpacks its native library into a temporary file, which it would keep until the JVM exits. */
    private static void deleteSnappyLibrary() {
        try {
            Field field = SnappyLoader.class.getDeclaredField("nativeLibFile");
            field.setAccessible(true);
            // A system property can name an installed library instead, which lacks this prefix.
            if (field.get(null) instanceof File file && file.getName().startsWith("snappy-")) {
                file.delete();
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("snappy-java's loader has changed", e);
        }
    }

    /** An executor reports its termination shortly before its threads end. */
    private static void awaitThreads() throws InterruptedException {
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (belongsToBroker(thread) && !SURVIVORS.contains(thread)) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
                if (thread.isAlive()) {
                    Deadlines.logMissed("stopping the thread " + thread.getName(), STOP_TIMEOUT);
                    SURVIVORS.add(thread);
                }
            }
        }
    }

    /** Leaves out the threads that start and close brokers, which may be waiting for this class's lock. */
    @SuppressWarnings("ReferenceEquality") // A class loader is an identity.
    private static boolean belongsToBroker(Thread thread) {
        return thread.getContextClassLoader() == SharedLibraries.class.getClassLoader()
                && !thread.getName().equals(Thread.currentThread().getName());
    }
}
