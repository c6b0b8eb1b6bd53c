package io.mq.grpc.transport;

import io.mq.core.error.Deadlines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The Netty event loops of the gRPC server, using epoll where available. The server owns these threads instead of using
 * gRPC's shared ones, so that undeploying the application leaves no threads behind. The system property
 * {@code io.netty.availableProcessors}, which the launcher bounds, sets the number of workers.
 */
public record EventLoops(
        EventLoopGroup acceptor,
        EventLoopGroup workers,
        ChannelFactory<? extends ServerChannel> channels,
        ChannelFactory<? extends Channel> clients) {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

    private static final ThreadLocal<Optional<Executor>> CURRENT = new ThreadLocal<>();

    public static EventLoops start() {
        boolean isEpoll = Epoll.isAvailable();
        IoHandlerFactory io = isEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new EventLoops(
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("mq-grpc-accept", true), io),
                new MultiThreadIoEventLoopGroup(
                        NettyRuntime.availableProcessors(), new DefaultThreadFactory("mq-grpc", true), io),
                isEpoll ? EpollServerSocketChannel::new : NioServerSocketChannel::new,
                isEpoll ? EpollSocketChannel::new : NioSocketChannel::new);
    }

    /** Returns a factory of listening channels in which these handlers see each accepted connection before gRPC does. */
    public ChannelFactory<ServerChannel> channelsWith(ChannelHandler... handlers) {
        return () -> {
            ServerChannel channel = channels.newChannel();
            channel.pipeline().addFirst(handlers);
            return channel;
        };
    }

    /** Returns the current thread's event loop, or a direct executor if the thread is not an event loop. */
    public Executor current() {
        return ifCurrent().orElse(Runnable::run);
    }

    /** Returns the current thread's event loop, or empty if the thread is not an event loop. */
    public Optional<Executor> ifCurrent() {
        Optional<Executor> current = CURRENT.get();
        if (current == null) {
            current = findCurrent();
            CURRENT.set(current);
        }
        return current;
    }

    private Optional<Executor> findCurrent() {
        for (EventExecutor loop : workers) {
            if (loop.inEventLoop()) {
                return Optional.of(loop);
            }
        }
        return Optional.empty();
    }

    /** Returns the current thread's event loop, or any worker loop if the thread is not an event loop. */
    public EventLoop currentOrNext() {
        return current() instanceof EventLoop loop ? loop : workers.next();
    }

    public void stop() {
        var acceptorStopped = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        var workersStopped = workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        if (!acceptorStopped.awaitUninterruptibly(STOP_TIMEOUT.toMillis())
                || !workersStopped.awaitUninterruptibly(STOP_TIMEOUT.toMillis())) {
            var _ = Deadlines.logMissed("stopping gRPC's event loops", STOP_TIMEOUT);
        }
    }
}
