package io.mq.kafka.metadata;

import io.mq.core.broker.topic.Topics;
import io.mq.core.message.topic.Topic;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Derives a topic's Kafka id from its creation time and its id in the catalog. The time tells apart the topics of
 * different clusters, and those that get the same id after a restore.
 */
public final class TopicIds {

    /** Keeps every id distinct from those that Kafka reserves. */
    private static final long MARK = 0x6d71L << 48;

    private TopicIds() {}

    public static Uuid of(Topic topic) {
        return new Uuid(topic.createdAt().toEpochMilli(), MARK | topic.id());
    }

    /** Looks a topic up in this node's state, which can lag. Checks no permission. */
    public static Optional<Topic> find(Topics topics, Uuid id) {
        return topics.find((int) id.getLeastSignificantBits())
                .filter(topic -> of(topic).equals(id));
    }
}
