package io.mq.core.error;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Thrown when the broker rejects a request or cannot complete it. It carries a stable {@link Reason}, machine-readable
 * metadata, an optional retry delay, and a message that states what was wrong, what was expected and what to do next.
 *
 * <p>Immutable. It has no stack trace unless it has a cause, because a misbehaving client can trigger these exceptions
 * in large numbers.
 */
public final class BrokerException extends RuntimeException {

    /** The retry delay during a shutdown: about the minimum time that a restart takes. */
    private static final Duration RESTART = Duration.ofSeconds(1);

    /** The retry delay when there is no leader: about the time that an election takes. */
    private static final Duration ELECTION = Duration.ofMillis(300);

    private final Reason reason;
    private final Map<String, String> metadata;
    private final Duration retryAfter;

    /** Null unless the code that refused knows how to check again. */
    private final transient BooleanSupplier recheck;

    private final boolean isConfirmed;

    /** Null unless an API can report more than text. */
    private final transient Object detail;

    private BrokerException(
            Reason reason, String message, Map<String, String> metadata, Duration retryAfter, Throwable cause) {
        super(TokenText.hidden(message), cause, false, cause != null);
        this.reason = Objects.requireNonNull(reason);
        this.metadata = metadata.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> TokenText.hidden(entry.getValue())));
        this.retryAfter = retryAfter;
        this.recheck = null;
        this.isConfirmed = false;
        this.detail = null;
    }

    private BrokerException(BrokerException original, BooleanSupplier recheck, boolean isConfirmed, Object detail) {
        super(original.getMessage(), original.getCause(), false, original.getCause() != null);
        this.reason = original.reason;
        this.metadata = original.metadata;
        this.retryAfter = original.retryAfter;
        this.recheck = recheck;
        this.isConfirmed = isConfirmed;
        this.detail = detail;
    }

    public static BrokerException of(Reason reason, String message) {
        return new BrokerException(reason, message, Map.of(), null, null);
    }

    public static BrokerException of(Reason reason, String message, Map<String, String> metadata) {
        return new BrokerException(reason, message, metadata, null, null);
    }

    public static BrokerException caused(Reason reason, String message, Throwable cause) {
        return new BrokerException(reason, message, Map.of(), null, cause);
    }

    /**
     * Creates the error for a request that arrives while this node is shutting down.
     *
     * @param advice what the client can do instead; appended to the message
     */
    public static BrokerException shuttingDown(String advice) {
        return of(Reason.SHUTTING_DOWN, "this node is shutting down; " + advice).retryAfter(RESTART);
    }

    /**
     * Creates a {@code NOT_LEADER} error, which advises the client to retry after a short delay.
     *
     * @param text a message that explains why this node is not the leader, or where the client should retry
     */
    public static BrokerException notLeading(String text) {
        return of(Reason.NOT_LEADER, text).retryAfter(ELECTION);
    }

    /** Creates the error with which the subscriptions of a deleted topic are ended. */
    public static BrokerException topicDeleted(String topic) {
        return of(Reason.TOPIC_DELETED, "topic '%s' has been deleted".formatted(topic), Map.of("topic", topic));
    }

    /** Returns a copy that advises the client to retry after {@code delay}. */
    public BrokerException retryAfter(Duration delay) {
        return new BrokerException(reason, getMessage(), metadata, Objects.requireNonNull(delay), getCause());
    }

    /** Returns a copy of this exception that reports a range of corrupt offsets in its metadata. */
    public BrokerException atOffsets(long fromInclusive, long toExclusive) {
        Map<String, String> offsets =
                Map.of("offset", Long.toString(fromInclusive), "next_offset", Long.toString(toExclusive));
        return new BrokerException(reason, getMessage(), offsets, retryAfter, getCause());
    }

    /**
     * Returns a copy for a refusal that was read from a possibly stale replica.
     *
     * @param isOutdated tells, once the replica has caught up, whether the request deserves a retry; must not block
     */
    public BrokerException unless(BooleanSupplier isOutdated) {
        return new BrokerException(this, isOutdated, false, detail);
    }

    /** Returns a copy that carries an immutable object, such as the plan to confirm instead. */
    public BrokerException withDetail(Object value) {
        return new BrokerException(this, recheck, isConfirmed, value);
    }

    public <T> Optional<T> detail(Class<T> type) {
        return Optional.ofNullable(detail).filter(type::isInstance).map(type::cast);
    }

    public Optional<BooleanSupplier> recheck() {
        return Optional.ofNullable(recheck);
    }

    /** Returns a copy for a refusal that was decided after a read barrier, and needs no other. */
    public BrokerException confirmed() {
        return new BrokerException(this, null, true, detail);
    }

    /** Runs a read that follows a read barrier, and marks its refusal as {@link #confirmed}. */
    public static <T> T confirming(Supplier<T> read) {
        try {
            return read.get();
        } catch (BrokerException e) {
            throw e.confirmed();
        }
    }

    public boolean isConfirmed() {
        return isConfirmed;
    }

    public Reason reason() {
        return reason;
    }

    /** Returns machine-readable details of the error, by name. */
    public Map<String, String> metadata() {
        return metadata;
    }

    /** Returns how long to wait before retrying the call, or empty if waiting does not help. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }
}
