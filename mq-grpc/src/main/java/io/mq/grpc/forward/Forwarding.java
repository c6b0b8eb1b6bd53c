package io.mq.grpc.forward;

import com.google.common.net.UrlEscapers;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.core.broker.Broker;
import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.session.Session;
import io.mq.core.task.DaemonThreads;
import io.mq.core.tls.NodeDialing;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.transport.TlsDetection;
import io.mq.grpc.wire.CallOrigin;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.RequestParsing;
import io.mq.grpc.wire.StatusMapping;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Forwards calls to the leader of the relevant shard, message by message and without parsing them. While no leader is
 * known, a call waits for a short time and its requests are not read. A call is forwarded at most once. If the
 * receiving node is not the leader either, the call fails with an error that asks the client to retry.
 *
 * <p>Thread-safe.
 */
public final class Forwarding extends ServerTransportFilter implements Closeable {

    /** The header that carries the original client's address, as {@code host:port}. */
    static final Metadata.Key<String> FORWARDED_FOR =
            Metadata.Key.of("mq-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);

    private static final Attributes.Key<LeaderConnections> CONNECTIONS = Attributes.Key.create("leader-connections");

    /**
     * The maximum number of calls, over all clients, that may wait for a leader. Each waiting call buffers at most one
     * HTTP/2 stream window (1 MiB) of request data, and usually far less.
     */
    private static final int WAITING_MAX = 2_000;

    /**
     * The flow control window of a forwarded call, which bounds the responses that this node buffers for a slow client.
     * It allows 100 MB/s when the leader is 1 ms away.
     */
    private static final int WINDOW_BYTES = 128 << 10;

    /** The size limit for the leader's response headers and trailers. It must be large enough for error details. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    /**
     * The keepalive interval on connections to a leader. gRPC allows no shorter interval. Keepalive is only a fallback,
     * because the cluster usually detects a hung leader sooner.
     */
    private static final long KEEPALIVE_SECONDS = 10;

    private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;

    /** An idle connection to the leader is closed after this time. The next call reopens it. */
    private static final long IDLE_SECONDS = 60;

    private static final long CLOSE_MILLIS_MAX = 1_000;

    private static final Duration BUSY_RETRY = Duration.ofMillis(100);

    private final Broker broker;
    private final String nodeId;
    private final ForwardingCounters metrics;
    private final AuthInterceptor auth;
    private final EventLoops loops;
    private final Optional<SslContext> tls;
    private final ThreadPoolExecutor lookups = lookups();
    private final AtomicInteger waiting = new AtomicInteger();

    /** The leader connections of all clients that have had a call forwarded. */
    private final Set<LeaderConnection> connections = ConcurrentHashMap.newKeySet();

    /** @param dialing the TLS settings for connecting to other nodes, or empty if the nodes have no certificates */
    public Forwarding(Broker broker, AuthInterceptor auth, EventLoops loops, Optional<NodeDialing> dialing) {
        this.broker = broker;
        this.nodeId = broker.status().nodeId();
        this.metrics = broker.status().counters().forwarded();
        this.auth = auth;
        this.loops = loops;
        this.tls = dialing.map(TlsDetection::context);
        broker.leaderships().forEach(leadership -> leadership.onChange(() -> changed(leadership)));
    }

    @SuppressWarnings("ReferenceEquality") // A leadership is an identity.
    private void changed(Leadership leadership) {
        connections.stream()
                .filter(connection -> connection.leadership() == leadership)
                .forEach(connection -> connection.loop().execute(connection::leadershipChanged));
    }

    /** Creates the executor for DNS lookups, which may block for a long time. Its thread exits when idle. */
    private static ThreadPoolExecutor lookups() {
        ThreadPoolExecutor lookups = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named("mq-grpc-lookup"));
        lookups.allowCoreThreadTimeOut(true);
        return lookups;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        return transport.toBuilder()
                .set(CONNECTIONS, new LeaderConnections(this, loops.currentOrNext()))
                .build();
    }

    @Override
    public void transportTerminated(Attributes transport) {
        LeaderConnections ofClient = transport == null ? null : transport.get(CONNECTIONS);
        if (ofClient != null) {
            ofClient.run(() -> ofClient.all().forEach(this::close));
        }
    }

    private void close(LeaderConnection connection) {
        if (connections.remove(connection)) {
            connection.close();
        }
    }

    /**
     * Returns a variant of the method that forwards each call to the leader of the shard that stores the topic catalog.
     */
    ServerMethodDefinition<?, ?> of(ServerMethodDefinition<?, ?> method) {
        return raw(method, (call, headers) -> start(method, call, headers, broker.leadership(), null, created -> {}));
    }

    /** Returns a variant of the method that routes each call by its first request. */
    public ServerMethodDefinition<?, ?> addressed(ServerMethodDefinition<?, ?> method) {
        return raw(method, (call, headers) -> {
            AddressedCall addressed = new AddressedCall(method, call, headers, this, broker, loops.current());
            addressed.begin();
            return addressed;
        });
    }

    private static ServerMethodDefinition<?, ?> raw(
            ServerMethodDefinition<?, ?> method, ServerCallHandler<InputStream, InputStream> handler) {
        return RequestParsing.of(
                ServerMethodDefinition.create(RawBytes.received(method.getMethodDescriptor()), handler));
    }

    /**
     * Starts a call at the leader of a shard, which may be this node.
     *
     * @param first the caller's first request as a {@linkplain RawBytes#buffered buffered} message, or null if none has
     *     been read
     * @param onCreated receives the call before it starts, because gRPC may deliver requests during the start
     */
    ForwardedCall start(
            ServerMethodDefinition<?, ?> method,
            ServerCall<InputStream, InputStream> caller,
            Metadata headers,
            Leadership leadership,
            InputStream first,
            Consumer<ForwardedCall> onCreated) {
        LeaderConnection connection = caller.getAttributes().get(CONNECTIONS).to(leadership);
        ForwardedCall call = new ForwardedCall(method, caller, headers, auth.currentSession(), this, connection, first);
        onCreated.accept(call);

        // Register the connection before looking up the leader, so that the connection misses no leader change.
        connections.add(connection);
        connection.begin(call);
        return call;
    }

    public ManagedChannel connect(NodeAddresses node, EventLoop loop) {
        // The brackets of an IPv6 address are not valid in a URI's path.
        String target = "dns:///" + UrlEscapers.urlPathSegmentEscaper().escape(node.grpc());
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target);
        return tls.filter(context -> node.takesTls())
                .map(builder::sslContext)
                .orElseGet(builder::usePlaintext)
                .proxyDetector(address -> null)
                .directExecutor()
                .offloadExecutor(lookups)
                .eventLoopGroup(loop)
                .channelFactory(loops.clients())
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .maxInboundMetadataSize(HEADER_BYTES_MAX)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .idleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
                .disableRetry()
                .build();
    }

    /** Adds the caller's identity and address, and this node's id, to the headers of a call to another node. */
    public void addForwardingHeaders(Metadata headers, Session session, Optional<String> client) {
        session.forwardedCaller().ifPresent(identity -> {
            headers.discardAll(AuthInterceptor.AUTHORIZATION);
            headers.discardAll(AuthInterceptor.CALLER);
            headers.put(AuthInterceptor.CALLER, identity);
        });
        headers.put(CallOrigin.FORWARDED_BY, nodeId);
        headers.discardAll(CallOrigin.CLIENT);
        session.clientCall()
                .ifPresent(call -> headers.put(CallOrigin.CLIENT, call.client().toHeader()));
        client.ifPresent(address -> headers.put(FORWARDED_FOR, address));
    }

    ForwardingCounters metrics() {
        return metrics;
    }

    /** Returns the memory budget, shared by all calls, for forwarded requests that are still in send buffers. */
    MemoryAccount memory() {
        return broker.memory().account(Share.FORWARDING);
    }

    /**
     * Counts one more call as waiting for a leader, or returns false if too many are waiting. If this method returns
     * true, the caller must later call {@link #endWait}.
     */
    boolean tryWait() {
        if (waiting.incrementAndGet() <= WAITING_MAX) {
            return true;
        }
        waiting.decrementAndGet();
        return false;
    }

    void endWait() {
        waiting.decrementAndGet();
    }

    StatusRuntimeException busy() {
        return StatusMapping.toException(
                BrokerException.of(Reason.BROKER_BUSY, "too many calls are waiting for the leader; retry later")
                        .retryAfter(BUSY_RETRY));
    }

    /**
     * Starts the shutdown. Rejects waiting calls, and ends forwarded streams once their outstanding responses have been
     * relayed.
     */
    public void endAll() {
        StatusRuntimeException reason = StatusMapping.toException(
                BrokerException.shuttingDown("use another node, or retry after this node restarts"));
        connections.forEach(connection -> connection.run(() -> connection.endAll(reason)));
    }

    /** Ends all remaining forwarded calls immediately. */
    @Override
    public void close() {
        connections.forEach(
                connection -> connection.loop().submit(connection::close).awaitUninterruptibly(CLOSE_MILLIS_MAX));
        connections.clear();
        lookups.shutdownNow();
    }
}
