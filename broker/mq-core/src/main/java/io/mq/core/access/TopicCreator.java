package io.mq.core.access;

import java.util.Map;

/**
 * Records which user created a topic. The topic counts against that user's quota, but the user gains no permissions on
 * it.
 */
public record TopicCreator(String topic, String user) {

    private static final String USER = "user";

    public AccessEntry toEntry() {
        return AccessEntry.of(AccessEntry.Type.TOPIC_CREATOR, topic, Map.of(USER, user));
    }

    static TopicCreator of(AccessEntry entry) {
        return new TopicCreator(entry.key().name(), entry.fields().get(USER));
    }
}
