package io.mq.core.delivery;

import java.time.Instant;
import java.util.Map;

/**
 * Describes a connected member of a consumer group.
 *
 * @param topic the topic that the member subscribes to
 * @param positions the next offset to be sent, for each assigned partition
 */
public record MemberDescription(
        String consumerId, String client, String topic, Instant joinedAt, Map<Integer, Long> positions) {}
