package io.mq.client;

import io.mq.proto.PublishResponse;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message that is stored, and joins its topic when it is due.
 *
 * @param scheduleId cancels it; empty where it has joined the topic at once
 * @param offset where it has joined the topic at once
 */
public record Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset) {

    static Scheduled of(PublishResponse proto) {
        return new Scheduled(
                proto.getPartition(),
                Fields.unlessEmpty(proto.getScheduleId()),
                proto.getOffset() < 0 ? OptionalLong.empty() : OptionalLong.of(proto.getOffset()));
    }
}
