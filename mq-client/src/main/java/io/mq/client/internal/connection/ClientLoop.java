package io.mq.client.internal.connection;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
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

    private final EventLoopGroup group;
    private final EventLoop loop;

    private ClientLoop(EventLoopGroup group) {
        this.group = group;
        this.loop = group.next();
    }

    public static ClientLoop start() {
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new ClientLoop(new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("mq-client", true), io));
    }

    public EventLoopGroup group() {
        return group;
    }

    public Class<? extends SocketChannel> socketType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    public boolean isCurrent() {
        return loop.inEventLoop();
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

    public Timer every(Duration interval, Runnable task) {
        Future<?> scheduled =
                loop.scheduleWithFixedDelay(task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    public void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
