package io.mq.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Settings of a consumer group; all but mode and filter are for queue groups. A change leaves what is empty as it is, and
 * the server checks the bounds. Immutable.
 */
public final class GroupSettings {

    /** Sets nothing. */
    public static final GroupSettings NONE = new GroupSettings(io.mq.proto.GroupSettings.getDefaultInstance());

    /** Makes a queue group of a new group, or of a log group without members. There is no way back. */
    public static final GroupSettings QUEUE = NONE.withAckMode(AckMode.QUEUE);

    /** What becomes of a message that has failed for good. */
    public enum AfterLastAttempt {
        /** It goes to {@code <topic>.dlq}, and its key goes on. */
        DEAD_LETTER,
        /** It is parked, and later ones of its key wait behind it. */
        PARK_KEY
    }

    private final io.mq.proto.GroupSettings proto;

    GroupSettings(io.mq.proto.GroupSettings proto) {
        this.proto = proto;
    }

    private GroupSettings(io.mq.proto.GroupSettings.Builder changed) {
        this(changed.build());
    }

    /** A queue group cannot become a log group. */
    public GroupSettings withAckMode(AckMode ackMode) {
        return new GroupSettings(proto.toBuilder().setAckMode(io.mq.proto.AckMode.valueOf(ackMode.name())));
    }

    public Optional<AckMode> ackMode() {
        return Fields.named(AckMode.values(), proto.getAckMode());
    }

    /** A message selector of Jakarta Messaging; the empty text for all messages. */
    public GroupSettings withFilter(String filter) {
        return new GroupSettings(proto.toBuilder().setFilter(filter));
    }

    public Optional<String> filter() {
        return Fields.optional(proto.hasFilter(), proto.getFilter());
    }

    /** 100 ms to 12 h. Default: 30 s. */
    public GroupSettings withLease(Duration lease) {
        return new GroupSettings(proto.toBuilder().setLease(Times.toProto(lease)));
    }

    public Optional<Duration> lease() {
        return Fields.optional(proto.hasLease(), Times.of(proto.getLease()));
    }

    /** 1 to 10,000. Default: 5. */
    public GroupSettings withMaxAttempts(int maxAttempts) {
        return new GroupSettings(proto.toBuilder().setMaxAttempts(maxAttempts));
    }

    public OptionalInt maxAttempts() {
        return proto.hasMaxAttempts() ? OptionalInt.of(proto.getMaxAttempts()) : OptionalInt.empty();
    }

    /** After the first nack without a delay; doubled after each further one. Default: 1 s. */
    public GroupSettings withBackoff(Duration backoff) {
        return new GroupSettings(proto.toBuilder().setBackoff(Times.toProto(backoff)));
    }

    public Optional<Duration> backoff() {
        return Fields.optional(proto.hasBackoff(), Times.of(proto.getBackoff()));
    }

    /** Default: 5 min. */
    public GroupSettings withBackoffMax(Duration backoffMax) {
        return new GroupSettings(proto.toBuilder().setBackoffMax(Times.toProto(backoffMax)));
    }

    public Optional<Duration> backoffMax() {
        return Fields.optional(proto.hasBackoffMax(), Times.of(proto.getBackoffMax()));
    }

    /** Default: a dead letter. */
    public GroupSettings withAfterLastAttempt(AfterLastAttempt afterLastAttempt) {
        return new GroupSettings(proto.toBuilder()
                .setAfterLastAttempt(io.mq.proto.GroupSettings.AfterLastAttempt.valueOf(afterLastAttempt.name())));
    }

    public Optional<AfterLastAttempt> afterLastAttempt() {
        return Fields.named(AfterLastAttempt.values(), proto.getAfterLastAttempt());
    }

    /** A partition pauses where more of its last 100 keys have failed for good; 100 for never. Default: 80. */
    public GroupSettings withBrakePercent(int brakePercent) {
        return new GroupSettings(proto.toBuilder().setBrakePercent(brakePercent));
    }

    public OptionalInt brakePercent() {
        return proto.hasBrakePercent() ? OptionalInt.of(proto.getBrakePercent()) : OptionalInt.empty();
    }

    /** How many unsettled messages a {@code Subscribe} call holds; a worker has its own. Default: 10. */
    public GroupSettings withPrefetch(int prefetch) {
        return new GroupSettings(proto.toBuilder().setPrefetch(prefetch));
    }

    public OptionalInt prefetch() {
        return proto.hasPrefetch() ? OptionalInt.of(proto.getPrefetch()) : OptionalInt.empty();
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
        return "GroupSettings[" + proto.toString().strip().replaceAll("\n *", " ") + "]";
    }
}
