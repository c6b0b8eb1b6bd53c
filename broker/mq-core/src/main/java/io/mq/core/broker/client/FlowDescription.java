package io.mq.core.broker.client;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.Comparator;

/**
 * The messages that one connection publishes to a topic, or consumes from it.
 *
 * @param group empty for a publisher, and for a reader without a group
 */
public record FlowDescription(
        Direction direction,
        String topic,
        String group,
        long messages,
        double messagesPerSecond,
        double bytesPerSecond) {

    public enum Direction {
        PUBLISH,
        CONSUME
    }

    static final Comparator<FlowDescription> ORDER = Comparator.comparing(FlowDescription::direction)
            .thenComparing(FlowDescription::topic)
            .thenComparing(FlowDescription::group);

    /** Rates are encoded as whole thousandths. */
    private static final double RATE_SCALE = 1000;

    FlowDescription plus(FlowDescription other) {
        return new FlowDescription(
                direction,
                topic,
                group,
                messages + other.messages,
                messagesPerSecond + other.messagesPerSecond,
                bytesPerSecond + other.bytesPerSecond);
    }

    void pack(Packer out) {
        out.add(direction)
                .add(topic)
                .add(group)
                .add(messages)
                .add(Math.round(messagesPerSecond * RATE_SCALE))
                .add(Math.round(bytesPerSecond * RATE_SCALE));
    }

    static FlowDescription unpack(Unpacker in) {
        return new FlowDescription(
                in.nextOf(Direction.values()),
                in.nextText(),
                in.nextText(),
                in.nextLong(),
                in.nextLong() / RATE_SCALE,
                in.nextLong() / RATE_SCALE);
    }
}
