package io.mq.core.message.topic;

import io.mq.batch.NameEscapes;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.Names;
import java.util.Map;

/**
 * A Jakarta Messaging queue or topic, as an application names it. Several map to the same topic: a queue and a topic of
 * one name, or {@code report 24} and {@code report_2024}.
 *
 * @param unescaped empty if the client does not give it
 */
public record DestinationName(boolean isQueue, String unescaped) {
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    static DestinationName parse(String text) {
        boolean isQueue = text.startsWith(QUEUE);
        if ((!isQueue && !text.startsWith(TOPIC)) || text.length() > QUEUE.length() + Names.CHARS_MAX) {
            throw Bounds.invalid(
                    "config.destination",
                    "must be queue://NAME or topic://NAME, with a name of at most 249 characters");
        }
        return new DestinationName(isQueue, text.substring(QUEUE.length()));
    }

    public boolean mapsTo(String topic) {
        return NameEscapes.ofDestination(unescaped).equals(topic);
    }

    /** Throws if the topic stores another destination. */
    public void requireMayUse(Topic topic) {
        DestinationName owner = topic.config()
                .get(TopicSetting.DESTINATION)
                .map(DestinationName::parse)
                .orElse(this);
        // A topic that was restored under another name keeps only its kind.
        boolean hasOtherName = !unescaped.isEmpty() && !unescaped.equals(owner.unescaped) && owner.mapsTo(topic.name());
        if (isQueue != owner.isQueue || hasOtherName) {
            throw BrokerException.of(
                    Reason.TOPIC_EXISTS,
                    "'%s' would share its messages with '%s'; rename one of them, or allow it with: mq topic alter %s --destination ''"
                            .formatted(unescaped.isEmpty() ? this + topic.name() : this, owner, topic.name()),
                    Map.of("topic", topic.name()));
        }
    }

    @Override
    public String toString() {
        return (isQueue ? QUEUE : TOPIC) + unescaped;
    }
}
