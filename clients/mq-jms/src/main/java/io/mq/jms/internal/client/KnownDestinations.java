package io.mq.jms.internal.client;

import io.mq.jms.MqDestination;
import jakarta.jms.Queue;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The destinations that the broker has accepted, so that only their first use costs a request. Thread-safe. */
public final class KnownDestinations {
    /** The default limit of topics in a broker. Forgetting a destination costs only one more request. */
    private static final int TOPICS_MAX = 10_000;

    /** A topic rarely has more names than an escaped and an unescaped one, each with and without its scheme. */
    private static final int NAMES_PER_TOPIC_MAX = 4;

    private record Use(boolean isQueue, Set<String> names) {}

    private final Map<String, Use> byTopic = new ConcurrentHashMap<>();

    public boolean contains(String topic, MqDestination destination) {
        Use use = byTopic.get(topic);
        return use != null
                && use.isQueue() == (destination instanceof Queue)
                && use.names().contains(destination.getName());
    }

    public boolean isUsedAs(String topic, boolean isQueue) {
        Use use = byTopic.get(topic);
        return use != null && use.isQueue() == isQueue;
    }

    public void add(String topic, MqDestination destination) {
        if (byTopic.size() >= TOPICS_MAX) {
            byTopic.clear();
        }
        Use use = byTopic.computeIfAbsent(
                topic, absent -> new Use(destination instanceof Queue, ConcurrentHashMap.newKeySet()));
        if (use.names().size() < NAMES_PER_TOPIC_MAX) {
            use.names().add(destination.getName());
        }
    }

    public void remove(String topic) {
        byTopic.remove(topic);
    }

    public void clear() {
        byTopic.clear();
    }
}
