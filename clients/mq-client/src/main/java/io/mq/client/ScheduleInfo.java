package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import io.mq.proto.Schedule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A repeating schedule and its state.
 *
 * @param topic the topic that it publishes to
 * @param name its name, which is unique within the topic
 * @param timing when it publishes
 * @param message what it publishes. Only {@link ScheduleAdmin#describe} returns it, and only to the owner or to a caller
 *     who may consume the topic.
 * @param owner the user whose permission to publish it needs; empty if it was declared without signing in
 * @param paused whether it is paused
 * @param createdAt when it was first declared
 * @param nextTimes the next due times; empty while it is paused
 * @param lastDueAt the due time of the last occurrence
 * @param problem why it cannot publish at the moment
 */
public record ScheduleInfo(
        String topic,
        String name,
        ScheduleTiming timing,
        Optional<MessageContent> message,
        Optional<String> owner,
        boolean paused,
        Instant createdAt,
        List<Instant> nextTimes,
        Optional<Instant> lastDueAt,
        Optional<String> problem) {

    static ScheduleInfo of(Schedule proto) {
        return new ScheduleInfo(
                proto.getTopic(),
                proto.getName(),
                new ScheduleTiming(
                        given(proto.getCron()),
                        given(proto.getTimeZone()),
                        Fields.optional(proto.hasEvery(), Times.of(proto.getEvery())),
                        proto.getMissed() == Schedule.Missed.NONE
                                ? ScheduleTiming.Missed.NONE
                                : ScheduleTiming.Missed.ONE),
                Fields.optional(proto.hasMessage(), proto.getMessage()).map(MessageContent::new),
                given(proto.getOwner()),
                proto.getPaused(),
                Times.of(proto.getCreatedAt()),
                proto.getNextTimesList().stream().map(Times::of).toList(),
                Fields.optional(proto.hasLastDueAt(), Times.of(proto.getLastDueAt())),
                given(proto.getProblem()));
    }

    private static Optional<String> given(String text) {
        return Fields.optional(!text.isEmpty(), text);
    }

    /** Reads an occurrence's due time from its headers. Any producer can set the header, so it may be malformed. */
    static Optional<Instant> dueAt(Function<String, Optional<String>> headers) {
        return headers.apply("mq.schedule.due")
                .filter(text -> text.matches("\\d{1,14}"))
                .map(text -> Instant.ofEpochMilli(Long.parseLong(text)));
    }
}
