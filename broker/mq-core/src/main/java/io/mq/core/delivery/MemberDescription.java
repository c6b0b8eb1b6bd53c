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
        String consumerId, String client, String topic, Instant joinedAt, Map<Integer, Long> positions, Origin origin) {

    /** The member's user, user agent and connection id. Each is empty if it is unknown. */
    public record Origin(String user, String clientVersion, String connection) {}

    public MemberDescription(
            String consumerId, String client, String topic, Instant joinedAt, Map<Integer, Long> positions) {
        this(consumerId, client, topic, joinedAt, positions, new Origin("", "", ""));
    }

    public MemberDescription from(Origin known) {
        return new MemberDescription(consumerId, client, topic, joinedAt, positions, known);
    }
}
