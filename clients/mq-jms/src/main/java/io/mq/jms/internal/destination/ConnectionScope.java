package io.mq.jms.internal.destination;

import io.mq.client.Claim;
import io.mq.client.ConnectionRecord;
import io.mq.client.MqException;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.client.SharedClient;
import io.mq.jms.internal.client.Threads;
import io.mq.jms.internal.message.AllowList;
import io.mq.jms.internal.message.MessageDecoder;
import jakarta.jms.ExceptionListener;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The part of a connection that its sessions use. Thread-safe. */
public final class ConnectionScope {
    /** Names the client id or connection that published a message to a topic, for {@code noLocal}. */
    public static final String ORIGIN_HEADER = "mq.origin";

    private static final Logger LOG = System.getLogger(ConnectionScope.class.getName());
    private static final String ID_PREFIX = UUID.randomUUID() + ".";
    private static final AtomicLong LAST_ID = new AtomicLong();
    private static final int CLIENT_ID_CHARS_MAX = 249;

    private final Options options;
    private final SharedClient shared;
    private final DestinationResolver resolver;
    private final Sources sources;
    private final MessageDecoder decoder;
    private final ExceptionListener failures;

    /** Releases claims that must outlive their consumers. */
    private final ExecutorService cleanup = Threads.serial(Threads.detached("mq-jms-cleanup"));

    /** Null until the first claim, so a connection that only uses queues leaves no trace in the broker. */
    private ConnectionRecord record;

    private boolean isClosed;
    private volatile Claim clientIdClaim;
    private volatile String clientId;
    private volatile String origin = ID_PREFIX + LAST_ID.incrementAndGet();
    private volatile Throwable loss;

    /** Takes a share of a client. {@code failures} must not block. */
    public ConnectionScope(Options options, ExceptionListener failures) throws JMSException {
        AllowList allowList = JmsErrors.call(() -> AllowList.parse(options.text(Option.ALLOWED_CLASSES)));
        this.options = options;
        this.failures = failures;
        shared = SharedClient.acquire(options);
        resolver = new DestinationResolver(shared, options);
        sources = new Sources(this);
        decoder = new MessageDecoder(allowList, sources);
    }

    public Options options() {
        return options;
    }

    public SharedClient shared() {
        return shared;
    }

    public DestinationResolver resolver() {
        return resolver;
    }

    public Sources sources() {
        return sources;
    }

    public MessageDecoder decoder() {
        return decoder;
    }

    public String clientId() {
        return clientId;
    }

    public String origin() {
        return origin;
    }

    /** Passes a failure to the connection's exception listener, without blocking. */
    public void report(Throwable failure) {
        failures.onException(JmsErrors.of(failure));
    }

    public void claimClientId(String id) throws JMSException {
        if (id == null || id.isEmpty()) {
            throw new InvalidClientIDException("the client id is null or empty; give it at least one character");
        }
        String escaped = GroupNames.escape(id, false);
        clientIdClaim = claim(owner -> owner.claimClientId(id.length() > CLIENT_ID_CHARS_MAX ? escaped : id));
        clientId = id;
        origin = escaped;
    }

    Claim claim(Function<ConnectionRecord, Claim> acquire) throws JMSException {
        ConnectionRecord owner = record();
        return JmsErrors.call(() -> acquire.apply(owner));
    }

    private synchronized ConnectionRecord record() throws JMSException {
        if (isClosed) {
            throw JmsErrors.closed("connection");
        }
        if (record == null) {
            record = JmsErrors.call(() -> shared.openRecord(options.number(Option.MAX_ATTEMPTS)));
            var _ = record.ended().exceptionally(failure -> {
                loss = failure;
                report(failure);
                return null;
            });
        }
        return record;
    }

    public boolean isLost() {
        return loss != null;
    }

    /** Fails once the broker has dropped the connection's claims, so that pools replace the connection. */
    public void requireIntact() throws JMSException {
        if (loss != null) {
            throw JmsErrors.of(loss);
        }
    }

    /** Runs a blocking release now if the condition has completed, and otherwise in the background when it does. */
    void releaseAfter(CompletableFuture<?> condition, Runnable action) {
        if (condition.isDone()) {
            release(action);
        } else {
            var _ = condition.whenCompleteAsync((result, failure) -> release(action), cleanup);
        }
    }

    static void release(Runnable action) {
        try {
            action.run();
        } catch (MqException e) {
            LOG.log(Level.WARNING, "A claim will be released when the server responds again: {0}", e.getMessage());
        }
    }

    /** Releases everything. What an unfinished XA transaction has received from stays until that transaction ends. */
    public void close() {
        ConnectionRecord owner;
        synchronized (this) {
            isClosed = true;
            owner = record;
        }
        CompletableFuture<?> settled = sources.close();
        if (!settled.isDone() && clientIdClaim != null) {
            release(clientIdClaim::close);
        }
        releaseAfter(settled, () -> {
            if (owner != null) {
                owner.close();
            }
            cleanup.shutdown();
            shared.release();
        });
    }
}
