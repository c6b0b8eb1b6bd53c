package io.mq.kafka.transport;

import io.mq.core.broker.client.KafkaTraffic;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.error.Deadlines;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import io.mq.core.session.Sessions;
import io.mq.core.tls.NodeTls;
import io.mq.core.tls.ServerTls;
import io.mq.kafka.api.Api;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * Accepts Kafka connections, and owns their event loops and workers.
 *
 * <p>It uses Netty's NIO transport. The epoll transport reads all remaining input when a peer closes its end, even from
 * a paused connection. That would bypass the memory budget, or lose the last requests of a producer with acks=0.
 */
public final class Listener implements AutoCloseable {

    /** The objects of an idle connection without TLS, and the bytes that it may read ahead. */
    private static final int CONNECTION_BYTES = (4 << 10) + FrameReader.SMALL_BYTES;

    /** The state of a TLS engine, and one record that is being decrypted. */
    private static final int TLS_BYTES = 24 << 10;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

    private final ListenerResources shared;
    private final Optional<ServerTls> tls;
    private final Optional<SSLContext> sslContext;
    private final EventLoopGroup loops;
    private final ExecutorService workers;
    private final ChannelGroup sockets;
    private final Capacity socketLimit;

    private Channel acceptor;
    private InetSocketAddress address;
    private volatile ApiTable apis;

    private Listener(ListenerConfig config, MemoryBudget memory, Sessions sessions, NodeTls nodeTls) {
        // Nodes do not connect to this port, so their certificates alone do not enable TLS.
        tls = nodeTls.server().filter(server -> nodeTls.forClients().isPresent());
        sslContext = tls.map(ServerTls::context);
        int cores = NettyRuntime.availableProcessors();
        loops = new MultiThreadIoEventLoopGroup(
                (cores + 1) / 2, new DefaultThreadFactory("mq-kafka", true), NioIoHandler.newFactory());
        workers = Executors.newFixedThreadPool(Math.max(2, cores), new DefaultThreadFactory("mq-kafka-worker", true));
        sockets = new DefaultChannelGroup(loops.next(), true);
        socketLimit = memory.capacities()
                .add(
                        Capacity.ofSetting(
                                "mq.kafka.connections-max", "Kafka connections", "reuse or close connections,"),
                        () -> new Fill(sockets.size(), config.connectionsMax()),
                        () -> sockets.stream().map(socket -> Holder.host(socket.remoteAddress(), 1)));
        shared = new ListenerResources(
                config,
                sessions,
                memory.account(Share.CONNECTIONS),
                memory.account(Share.KAFKA_REQUESTS),
                memory.account(Share.KAFKA_RESPONSES),
                new MemoryAccount(Share.KAFKA_RESPONSES, memory.limits().of(Share.KAFKA_RESPONSES) / 4),
                workers);
    }

    /**
     * Binds the address. Connections wait until {@link #serve} is called.
     *
     * @throws StartupException if the address is not available
     */
    public static Listener bind(ListenerConfig config, MemoryBudget memory, Sessions sessions, NodeTls tls) {
        Listener listener = new Listener(config, memory, sessions, tls);
        ChannelFuture bound = listener.bootstrap().bind(config.address().toSocketAddress());
        if (!bound.awaitUninterruptibly().isSuccess()) {
            listener.close();
            Throwable cause = bound.cause();
            throw new StartupException(
                    StartupFailure.ADDRESS_UNAVAILABLE,
                    "cannot listen for Kafka clients on %s: %s; stop the process that listens there or choose another --kafka-addr"
                            .formatted(
                                    config.address(),
                                    cause instanceof UnresolvedAddressException ? "unknown host" : cause.getMessage()),
                    cause);
        }
        listener.acceptor = bound.channel();
        listener.address = (InetSocketAddress) bound.channel().localAddress();
        return listener;
    }

    private ServerBootstrap bootstrap() {
        return new ServerBootstrap()
                .group(loops)
                .channelFactory(NioServerSocketChannel::new)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel socket) {
                        accept(socket);
                    }
                });
    }

    private void accept(SocketChannel socket) {
        KafkaTraffic traffic = shared.sessions().clients().kafka();
        int bytes = CONNECTION_BYTES + (tls.isPresent() ? TLS_BYTES : 0);
        boolean isAtLimit = sockets.size() >= shared.config().connectionsMax();
        if (isAtLimit || !shared.tryAcquireForConnection(bytes)) {
            if (isAtLimit) {
                socketLimit.countRefusal();
            } else {
                shared.connections().countRefusal();
            }
            traffic.refused();
            var _ = socket.close();
            return;
        }
        traffic.opened();
        socket.closeFuture().addListener(closed -> {
            traffic.closed();
            shared.connections().release(bytes);
        });
        tls.ifPresent(server -> socket.pipeline().addLast(new TlsDetection(server, sslContext.orElseThrow(), workers)));
        socket.pipeline().addLast(new Connection(shared, apis, socket));
        sockets.add(socket);
    }

    public InetSocketAddress address() {
        return address;
    }

    /** Starts to accept connections. ApiVersions and the SASL requests are added to the given APIs. */
    public void serve(List<Api<?>> served) {
        apis = new ApiTable(served);
        acceptor.config().setAutoRead(true);
    }

    /** Stops accepting, gives Produce requests the grace period to finish, and closes all connections. */
    public void closeConnections() {
        acceptor.close().awaitUninterruptibly(STOP_TIMEOUT.toMillis());
        for (Channel socket : sockets) {
            Optional.ofNullable(socket.pipeline().get(Connection.class)).ifPresent(Connection::drain);
        }
        sockets.newCloseFuture()
                .awaitUninterruptibly(shared.config().shutdownGrace().toMillis());
        sockets.close().awaitUninterruptibly(STOP_TIMEOUT.toMillis());
    }

    /** Ends the threads. */
    @Override
    public void close() {
        boolean hasStopped = false;
        workers.shutdown();
        try {
            hasStopped = workers.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(STOP_TIMEOUT.toMillis())
                || !hasStopped) {
            var _ = Deadlines.logMissed("stopping the Kafka listener's threads", STOP_TIMEOUT);
        }
    }
}
