package io.mq.grpc.consume;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.session.Session;
import io.mq.grpc.forward.Forwarding;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.RequestAddress;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects consumers to their group coordinators, which may be on this node or on another. This node opens one Join
 * call per consumer. Join calls carry only control traffic, such as assignments, so many of them share a connection.
 *
 * <p>Thread-safe.
 */
public final class GroupCoordinators implements Closeable {

    private final Broker broker;
    private final Forwarding forwarding;
    private final EventLoops loops;
    private final ConsumeConfig config;
    private final int callsPerConnectionMax;
    private final Set<CoordinatorLink> links = ConcurrentHashMap.newKeySet();

    /** The connections that have open Join calls. Guarded by {@code this}. */
    private final List<Connection> connections = new ArrayList<>();

    private static final class Connection {
        private final NodeAddresses node;
        private final ManagedChannel channel;
        private int calls;

        Connection(NodeAddresses node, ManagedChannel channel) {
            this.node = node;
            this.channel = channel;
        }
    }

    /**
     * @param callsPerConnectionMax this node's limit on concurrent calls per connection; other nodes are assumed to
     *     have the same limit
     */
    public GroupCoordinators(
            Broker broker, Forwarding forwarding, EventLoops loops, ConsumeConfig config, int callsPerConnectionMax) {
        this.broker = broker;
        this.forwarding = forwarding;
        this.loops = loops;
        this.config = config;
        this.callsPerConnectionMax = callsPerConnectionMax;
        broker.leaderships()
                .forEach(shard -> shard.onChange(() -> links.forEach(link -> link.leadershipChanged(shard))));
    }

    /** Selects the message source for a consumer. Must be called on the event loop of the consumer's call. */
    public MessageSource messageSource(Session session, ConsumeInit init, String client) {
        if (init.hasShard()) {
            return new ShardMessageSource(
                    new TopicFetchSessions(session, init),
                    session.reader().stuckReaders(),
                    init.getConsumerGroup(),
                    client);
        }
        return broker.router().servesFetchSessions()
                ? new ProxyMember(this, session, init, client, loops.currentOrNext())
                : new CoordinatorMessageSource(session, init.getConsumerGroup(), client);
    }

    Leadership of(ConsumeInit init) {
        return broker.router().route(RequestAddress.of(init).operation());
    }

    void add(CoordinatorLink link) {
        links.add(link);
    }

    void remove(CoordinatorLink link) {
        links.remove(link);
    }

    /** Creates the handler for a Join call that this node serves as the coordinator. */
    public JoinStream serve(Session session, String client, StreamObserver<ConsumeResponse> responses) {
        return new JoinStream(session, responses, config, client, broker::caughtUp, loops.currentOrNext());
    }

    /**
     * Starts a Join call on behalf of a client.
     *
     * @param node the coordinator's address, or empty if this node is the coordinator
     */
    StreamObserver<ConsumeRequest> join(
            Optional<NodeAddresses> node, Session session, String client, StreamObserver<ConsumeResponse> responses) {
        if (node.isEmpty()) {
            return serve(session, client, responses);
        }
        Metadata headers = new Metadata();
        forwarding.addForwardingHeaders(headers, session, Optional.of(client));
        Connection connection = borrow(node.get());
        return MessageQueueServiceGrpc.newStub(connection.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .join(new StreamObserver<>() {
                    @Override
                    public void onNext(ConsumeResponse response) {
                        responses.onNext(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        release(connection);
                        responses.onError(failure);
                    }

                    @Override
                    public void onCompleted() {
                        release(connection);
                        responses.onCompleted();
                    }
                });
    }

    private synchronized Connection borrow(NodeAddresses node) {
        Connection connection = connections.stream()
                .filter(open -> open.node.equals(node) && open.calls < callsPerConnectionMax)
                .findFirst()
                .orElseGet(() -> new Connection(node, forwarding.connect(node, loops.currentOrNext())));
        if (connection.calls++ == 0) {
            connections.add(connection);
        }
        return connection;
    }

    private synchronized void release(Connection connection) {
        if (--connection.calls == 0) {
            connections.remove(connection);
            connection.channel.shutdown();
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(connections).forEach(connection -> connection.channel.shutdownNow());
    }
}
