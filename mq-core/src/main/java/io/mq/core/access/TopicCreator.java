package io.mq.core.access;

import java.util.Map;

/** Who has created a topic. It counts against that user's quota and gives them no rights. */
public record TopicCreator(String topic, String user) {

    private static final String USER = "user";

    public AccessEntry toEntry() {
        return AccessEntry.of(AccessEntry.Type.TOPIC_CREATOR, topic, Map.of(USER, user));
    }

    static TopicCreator of(AccessEntry entry) {
        return new TopicCreator(entry.key().name(), entry.fields().get(USER));
    }
}
