package io.mq.core.broker;

import io.mq.core.message.Topic;
import io.mq.core.overview.Traffic;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The counters of every topic, and of what another node does for this one. Safe for use by any thread. */
public final class Figures {

    private final Map<Integer, TopicFigures> byTopic = new ConcurrentHashMap<>();

    private final ForwardedFigures forwarded = new ForwardedFigures();

    public TopicFigures of(Topic topic) {
        return byTopic.computeIfAbsent(topic.id(), id -> new TopicFigures());
    }

    public ForwardedFigures forwarded() {
        return forwarded;
    }

    void remove(Topic topic) {
        byTopic.remove(topic.id());
    }

    /** Messages per second to consumers of all topics, averaged over the last ten seconds or so. */
    double deliveredPerSecond() {
        return byTopic.values().stream()
                .mapToDouble(TopicFigures::deliveredPerSecond)
                .sum();
    }

    void sample(double secondsSinceLast) {
        byTopic.values().forEach(figures -> figures.sample(secondsSinceLast));
    }

    /** Messages in and out since the start, by the topic's id. */
    Map<Integer, Traffic> traffic() {
        Map<Integer, Traffic> traffic = new HashMap<>();
        byTopic.forEach((id, topic) ->
                traffic.put(id, new Traffic((double) topic.publishedMessages(), (double) topic.deliveredMessages())));
        return traffic;
    }
}
