package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.IdempotentCall;
import io.mq.client.internal.stream.KeepAliveStream;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Waiting;
import io.mq.proto.AcquireClaimRequest;
import io.mq.proto.AcquireClaimRequest.Kind;
import io.mq.proto.AcquireClaimResponse;
import io.mq.proto.CloseConnectionRequest;
import io.mq.proto.ReleaseClaimRequest;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The server's record of a live application connection, which owns {@link Claim}s. A stream keeps the record alive, also
 * across reconnects, server restarts and failovers. If the client stays away too long, the server removes the record and
 * releases its claims.
 *
 * <p>Thread-safe. Each method blocks, retries during a failover until the client's deadline, and reports a failure as
 * an {@link MqException}. After the record is lost, new claims fail with {@code CONNECTION_LOST}.
 */
public final class ConnectionRecord implements AutoCloseable {

    private final Connection connection;
    private final long id;
    private final int maxAttempts;
    private final KeepAliveStream stream;
    private final AtomicBoolean closed = new AtomicBoolean();

    private ConnectionRecord(Connection connection, int maxAttempts) {
        this.connection = connection;
        this.id = newId();
        this.maxAttempts = maxAttempts;
        this.stream = new KeepAliveStream(connection, id);
    }

    static ConnectionRecord open(Connection connection, int maxAttempts) {
        ConnectionRecord record = new ConnectionRecord(connection, maxAttempts);
        try {
            Waiting.on(record.stream.start(), connection.deadline().multipliedBy(2), "open a connection record");
            return record;
        } catch (MqException e) {
            record.stream.stop();
            throw e;
        }
    }

    private long newId() {
        return connection.random().nextLong(1, Long.MAX_VALUE);
    }

    /**
     * Returns a future that completes when the record is closed, and fails if it is lost: with {@code CONNECTION_LOST},
     * or because the credentials are no longer valid. The client learns of a loss when it reaches a server again.
     */
    public CompletableFuture<Void> ended() {
        return connection.callbacks().expose(stream.ended());
    }

    /**
     * Claims a client id, which is unique in the cluster.
     *
     * @param clientId any text of 1 to 249 characters
     * @throws MqException {@code CLIENT_ID_IN_USE}
     */
    public Claim claimClientId(String clientId) {
        return acquire(request(Kind.CLIENT_ID).setName(clientId));
    }

    /** Creates a topic and a queue group, both named {@code tmp.ID}. Only this connection can consume the queue. */
    public Claim createTemporaryQueue() {
        return acquire(request(Kind.TEMPORARY_QUEUE));
    }

    /** Creates a topic named {@code tmp.ID}. Only this connection can subscribe to it, and not durably. */
    public Claim createTemporaryTopic() {
        return acquire(request(Kind.TEMPORARY_TOPIC));
    }

    /**
     * Creates a non-durable subscription, with a group named {@code tmp.ID}. It receives the messages that are
     * published from now on.
     *
     * @param selector a Jakarta Messaging selector, or the empty string for all messages
     * @throws MqException {@code TOPIC_NOT_FOUND}, {@code INVALID_FIELD} for a bad selector, or {@code NOT_OWNER} for
     *     another connection's temporary topic
     */
    public Claim subscribe(String topic, String selector) {
        return subscribe(Kind.SUBSCRIPTION, "", topic, selector);
    }

    /**
     * Creates or joins a non-durable subscription, which lasts until its last claim is released.
     *
     * @throws MqException {@code SUBSCRIPTION_IN_USE} if the group exists with another kind, topic or selector
     */
    public Claim subscribeShared(String group, String topic, String selector) {
        return subscribe(Kind.SHARED_SUBSCRIPTION, group, topic, selector);
    }

    /**
     * Creates or resumes a subscription that lasts until {@link Destinations#unsubscribe}. If the subscription has no
     * claim, and its topic or selector differs, a new one replaces it.
     *
     * @param shared whether the subscription can have several claims at a time
     * @throws MqException {@code SUBSCRIPTION_IN_USE} if the subscription is of another kind, or has a claim and is
     *     unshared or has another topic or selector
     */
    public Claim subscribeDurable(String group, String topic, String selector, boolean shared) {
        return subscribe(shared ? Kind.SHARED_DURABLE_SUBSCRIPTION : Kind.DURABLE_SUBSCRIPTION, group, topic, selector);
    }

    private Claim subscribe(Kind kind, String group, String topic, String selector) {
        return acquire(request(kind).setName(group).setTopic(topic).setSelector(selector));
    }

    private AcquireClaimRequest.Builder request(Kind kind) {
        return AcquireClaimRequest.newBuilder()
                .setConnectionId(id)
                .setClaimId(newId())
                .setKind(kind)
                .setMaxAttempts(maxAttempts);
    }

    private Claim acquire(AcquireClaimRequest.Builder request) {
        if (closed.get()) {
            throw Errors.closed("the connection record");
        }
        long claim = request.getClaimId();
        var call = IdempotentCall.start(connection, MessageQueueServiceGrpc.getAcquireClaimMethod(), request.build());
        try {
            AcquireClaimResponse acquired =
                    Waiting.on(call, connection.deadline().multipliedBy(2), "acquire a claim");
            return new Claim(this, claim, acquired.getName(), acquired.getConsumerIdPrefix());
        } catch (MqException e) {
            // The server may have stored the claim, which the caller has no way to release.
            var _ = call.handle((response, failure) -> claim).thenCompose(this::startRelease);
            throw e;
        }
    }

    void release(long claim) {
        if (!stream.ended().isDone()) {
            Waiting.uninterruptibly(startRelease(claim), connection.deadline(), "release a claim");
        }
    }

    private CompletableFuture<?> startRelease(long claim) {
        return IdempotentCall.start(
                connection,
                MessageQueueServiceGrpc.getReleaseClaimMethod(),
                ReleaseClaimRequest.newBuilder()
                        .setConnectionId(id)
                        .setClaimId(claim)
                        .build(),
                () -> !stream.ended().isDone());
    }

    /**
     * Releases all claims and removes the record before it returns. If the server does not respond in time, this logs a
     * warning, and the record expires instead. Calling this method again is harmless.
     */
    @Override
    public synchronized void close() {
        if (closed.getAndSet(true) || stream.ended().isDone()) {
            return;
        }
        stream.stop();
        try {
            var call = IdempotentCall.start(
                    connection,
                    MessageQueueServiceGrpc.getCloseConnectionMethod(),
                    CloseConnectionRequest.newBuilder().setConnectionId(id).build());
            Waiting.uninterruptibly(call, connection.deadline().multipliedBy(2), "close a connection record");
        } catch (MqException e) {
            System.getLogger(MqClient.class.getName())
                    .log(Level.WARNING, "A connection record was not closed, and will expire: {0}", e.getMessage());
        }
    }
}
