package io.mq.client.internal.connection;

import io.mq.shaded.io.netty.channel.EventLoop;
import io.mq.shaded.io.netty.channel.EventLoopGroup;
import io.mq.shaded.io.netty.channel.IoHandlerFactory;
import io.mq.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.mq.shaded.io.netty.channel.epoll.Epoll;
import io.mq.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.mq.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.mq.shaded.io.netty.channel.nio.NioIoHandler;
import io.mq.shaded.io.netty.channel.socket.SocketChannel;
import io.mq.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.mq.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.mq.shaded.io.netty.util.concurrent.FastThreadLocal;
import io.mq.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The client's event loop: a single thread that runs all connections, streams and timers. It uses epoll if available.
 * Tasks on the event loop must not block.
 *
 * <p>Thread-safe.
 */
public final class ClientLoop implements Executor {

    private final EventLoop loop;
    private final Piggyback piggyback = new Piggyback();

    /** Null until it is needed, so that a client without leases has no timer for it. */
    private Pauses pauses;

    private ClientLoop(EventLoop loop) {
        this.loop = loop;
    }

    public static ClientLoop start() {
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        // A group of loops would report its termination on a global thread, which outlives the client.
        EventLoop loop = new SingleThreadIoEventLoop(null, new DefaultThreadFactory("mq-client", true), io);
        // Start the thread now, so that it inherits the context class loader of the client's creator.
        loop.execute(() -> {});
        return new ClientLoop(loop);
    }

    /**
     * Removes what Netty has cached in the calling thread, unless that is an event loop. Call this after using gRPC on
     * an application's thread: a container's threads outlive the application, and would pin its class loader.
     */
    public static void clearThreadLocals() {
        if (!(Thread.currentThread() instanceof FastThreadLocalThread)) {
            FastThreadLocal.removeAll();
        }
    }

    public EventLoopGroup group() {
        return loop;
    }

    public Class<? extends SocketChannel> socketType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    /** @throws IllegalStateException on the event loop, where an operation that waits for the server would deadlock */
    public void requireOtherThread(String operation) {
        if (isCurrent()) {
            throw new IllegalStateException(
                    operation + " would block the client's event loop; call it from another thread");
        }
    }

    /**
     * Runs the task immediately if called on the event loop, and otherwise queues it. A stopped event loop drops the
     * task.
     */
    @Override
    public void execute(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            later(task);
        }
    }

    /** Queues the task, even if called on the event loop. A stopped event loop drops the task. */
    public void later(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // The client is closed, so the task has nothing left to do.
            return;
        }
    }

    /**
     * A handle to a scheduled task. Cancelling it on the event loop guarantees that the task does not run afterwards.
     */
    @FunctionalInterface
    public interface Timer {
        void cancel();
    }

    public Timer after(Duration delay, Runnable task) {
        Future<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /** Schedules a task, and runs {@code ifStopped} instead if the event loop stops first. */
    void after(Duration delay, Runnable task, Runnable ifStopped) {
        var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS).addListener(scheduled -> {
            if (scheduled.isCancelled()) {
                ifStopped.run();
            }
        });
    }

    public Timer every(Duration interval, Runnable task) {
        Future<?> scheduled =
                loop.scheduleWithFixedDelay(task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /** Returns the pause detector, which runs from the first call on. Must be called on the event loop. */
    public Pauses pauses() {
        if (pauses == null) {
            pauses = new Pauses(System.nanoTime());
            Timer _ = every(Pauses.TICK, () -> pauses.tick(System.nanoTime()));
        }
        return pauses;
    }

    public Piggyback piggyback() {
        return piggyback;
    }

    public void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
