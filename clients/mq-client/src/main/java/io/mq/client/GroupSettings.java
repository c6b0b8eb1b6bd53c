package io.mq.client;

import com.google.protobuf.TextFormat;
import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * The settings of a consumer group. Start from {@link #NONE}, {@link #LOG} or {@link #QUEUE}, and call the {@code with}
 * methods, each of which returns a modified copy. All settings except the ack mode and the filter apply
 * only to queue groups.
 *
 * <p>{@link Admin#alterGroup} leaves unset settings unchanged. The server validates the values. Immutable.
 */
public final class GroupSettings {

    /** Settings in which nothing is set. */
    public static final GroupSettings NONE = new GroupSettings(io.mq.proto.GroupSettings.getDefaultInstance());

    /**
     * Settings that select a queue group. They also convert an existing log group to a queue group, if it has no
     * members. The conversion cannot be undone.
     */
    public static final GroupSettings QUEUE = NONE.withAckMode(AckMode.QUEUE);

    /** Settings that select a log group, and so let {@link Admin#alterGroup} create one. */
    public static final GroupSettings LOG = NONE.withAckMode(AckMode.LOG);

    /** What happens to a message after its last delivery attempt has failed. */
    public enum AfterLastAttempt {
        /** The message is copied to {@code <topic>.dlq}, and later messages with the same key are delivered. */
        DEAD_LETTER,
        /** The message is parked, and blocks later messages with the same key. */
        PARK_KEY
    }

    private final io.mq.proto.GroupSettings proto;

    GroupSettings(io.mq.proto.GroupSettings proto) {
        this.proto = proto;
    }

    private GroupSettings(io.mq.proto.GroupSettings.Builder changed) {
        this(changed.build());
    }

    /** Sets whether the group is a log group or a queue group. A queue group cannot become a log group. */
    public GroupSettings withAckMode(AckMode ackMode) {
        return new GroupSettings(proto.toBuilder().setAckMode(io.mq.proto.AckMode.valueOf(ackMode.name())));
    }

    public Optional<AckMode> ackMode() {
        return Fields.named(AckMode.values(), proto.getAckMode());
    }

    /** Sets the filter, in Jakarta Messaging selector syntax. An empty string selects all messages. */
    public GroupSettings withFilter(String filter) {
        return new GroupSettings(proto.toBuilder().setFilter(filter));
    }

    public Optional<String> filter() {
        return Fields.optional(proto.hasFilter(), proto.getFilter());
    }

    /** Sets the lease duration, from 100 ms to 12 hours. Default: 30 seconds. */
    public GroupSettings withLease(Duration lease) {
        return new GroupSettings(proto.toBuilder().setLease(Times.toProto(lease)));
    }

    public Optional<Duration> lease() {
        return Fields.optional(proto.hasLease(), Times.of(proto.getLease()));
    }

    /** Sets the maximum number of delivery attempts per message: 1 to 10,000, or -1 for no limit. Default: 5. */
    public GroupSettings withMaxAttempts(int maxAttempts) {
        return new GroupSettings(proto.toBuilder().setMaxAttempts(maxAttempts));
    }

    public OptionalInt maxAttempts() {
        return proto.hasMaxAttempts() ? OptionalInt.of(proto.getMaxAttempts()) : OptionalInt.empty();
    }

    /**
     * Sets the initial retry delay for a nack that specifies no delay. The delay doubles with each further nack.
     * Default: 1 second.
     */
    public GroupSettings withBackoff(Duration backoff) {
        return new GroupSettings(proto.toBuilder().setBackoff(Times.toProto(backoff)));
    }

    public Optional<Duration> backoff() {
        return Fields.optional(proto.hasBackoff(), Times.of(proto.getBackoff()));
    }

    /** Sets the upper limit for the doubling retry delay. Default: 5 minutes. */
    public GroupSettings withBackoffMax(Duration backoffMax) {
        return new GroupSettings(proto.toBuilder().setBackoffMax(Times.toProto(backoffMax)));
    }

    public Optional<Duration> backoffMax() {
        return Fields.optional(proto.hasBackoffMax(), Times.of(proto.getBackoffMax()));
    }

    /** Sets what happens to a message after its last attempt. Default: {@link AfterLastAttempt#DEAD_LETTER}. */
    public GroupSettings withAfterLastAttempt(AfterLastAttempt afterLastAttempt) {
        return new GroupSettings(proto.toBuilder()
                .setAfterLastAttempt(io.mq.proto.GroupSettings.AfterLastAttempt.valueOf(afterLastAttempt.name())));
    }

    public Optional<AfterLastAttempt> afterLastAttempt() {
        return Fields.named(AfterLastAttempt.values(), proto.getAfterLastAttempt());
    }

    /**
     * Sets the circuit breaker's threshold. Delivery from a partition pauses when more than this percentage of its last
     * 100 messages, counted once per key, have failed permanently. A value of 100 disables the circuit breaker.
     * Default: 80.
     */
    public GroupSettings withBrakePercent(int brakePercent) {
        return new GroupSettings(proto.toBuilder().setBrakePercent(brakePercent));
    }

    public OptionalInt brakePercent() {
        return proto.hasBrakePercent() ? OptionalInt.of(proto.getBrakePercent()) : OptionalInt.empty();
    }

    /**
     * Sets the maximum number of unsettled messages per gRPC {@code Subscribe} call. A {@link QueueWorker} uses
     * {@link WorkerConfig#prefetch} instead. Default: 10.
     */
    public GroupSettings withPrefetch(int prefetch) {
        return new GroupSettings(proto.toBuilder().setPrefetch(prefetch));
    }

    public OptionalInt prefetch() {
        return proto.hasPrefetch() ? OptionalInt.of(proto.getPrefetch()) : OptionalInt.empty();
    }

    /** Sets the most deliveries per second over all workers: 0.001 to 1,000,000. Default: 0, for no limit. */
    public GroupSettings withRateLimit(double perSecond) {
        return new GroupSettings(proto.toBuilder().setRateLimit(perSecond));
    }

    public OptionalDouble rateLimit() {
        return proto.hasRateLimit() ? OptionalDouble.of(proto.getRateLimit()) : OptionalDouble.empty();
    }

    /** Sets the most messages that all workers hold at once, up to 1,000,000. Default: 0, for no limit. */
    public GroupSettings withConcurrencyLimit(int messages) {
        return new GroupSettings(proto.toBuilder().setConcurrencyLimit(messages));
    }

    public OptionalInt concurrencyLimit() {
        return proto.hasConcurrencyLimit() ? OptionalInt.of(proto.getConcurrencyLimit()) : OptionalInt.empty();
    }

    /** Sets what remains of a lease after its worker has closed the connection, up to 12 hours. Default: 2 seconds. */
    public GroupSettings withDisconnectGrace(Duration grace) {
        return new GroupSettings(proto.toBuilder().setDisconnectGrace(Times.toProto(grace)));
    }

    public Optional<Duration> disconnectGrace() {
        return Fields.optional(proto.hasDisconnectGrace(), Times.of(proto.getDisconnectGrace()));
    }

    /** Sets how long an attempt may take despite renewals, from 100 ms to 21 days. Default: zero, for no limit. */
    public GroupSettings withTimeLimit(Duration limit) {
        return new GroupSettings(proto.toBuilder().setTimeLimit(Times.toProto(limit)));
    }

    public Optional<Duration> timeLimit() {
        return Fields.optional(proto.hasTimeLimit(), Times.of(proto.getTimeLimit()));
    }

    io.mq.proto.GroupSettings toProto() {
        return proto;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupSettings that && proto.equals(that.proto);
    }

    @Override
    public int hashCode() {
        return proto.hashCode();
    }

    @Override
    public String toString() {
        // A message's own toString() leaves a thread-local value, which would pin a WAR's class loader.
        return "GroupSettings["
                + TextFormat.printer().printToString(proto).strip().replaceAll("\n *", " ") + "]";
    }
}
