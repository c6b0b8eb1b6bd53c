package io.mq.core.overview;

import io.mq.core.message.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the last hour of topic and group metrics in memory. Each metric of a topic or group uses 0.5 kB, unless it was
 * zero for the whole hour. Thread-safe.
 */
public final class Timeline {
    public static final Duration STEP = Duration.ofSeconds(30);
    static final int STEPS = 120;

    private final Instant since;
    private final Deque<Instant> times = new ArrayDeque<>();
    private final Ring<Integer> published = new Ring<>(STEPS);
    private final Ring<Integer> delivered = new Ring<>(STEPS);
    private final Ring<String> lag = new Ring<>(STEPS);
    private final Ring<String> lagSeconds = new Ring<>(STEPS);
    private final Ring<String> consumed = new Ring<>(STEPS);

    public enum TimelineMetric {
        PUBLISHED_PER_SECOND,
        DELIVERED_PER_SECOND,
        LAG,
        LAG_SECONDS,
        CONSUMED_PER_SECOND
    }

    /**
     * Time series for several metrics. Each metric has one value per entry in {@code times}, oldest first.
     *
     * @param since when the node started recording
     */
    public record Series(Instant since, List<Instant> times, Map<TimelineMetric, List<Double>> values) {}

    Timeline(Instant since) {
        this.since = since;
    }

    /** @param rates the average rates over the whole step */
    synchronized void add(Sample sample, Counts.Rates rates) {
        times.add(sample.time());
        if (times.size() > STEPS) {
            times.remove();
        }
        Set<Integer> topics =
                sample.topics().stream().map(each -> each.topic().id()).collect(Collectors.toSet());
        published.add(
                topics, id -> rates.topics().getOrDefault(id, Traffic.NONE).published());
        delivered.add(
                topics, id -> rates.topics().getOrDefault(id, Traffic.NONE).delivered());
        Map<String, Lag> lags = sample.groups().stream().collect(Collectors.toMap(GroupSample::name, GroupSample::lag));
        lag.add(lags.keySet(), group -> (double) lags.get(group).messages());
        lagSeconds.add(lags.keySet(), group -> lags.get(group).seconds());
        Map<String, Double> byGroup = new HashMap<>();
        rates.consumed().forEach((key, rate) -> byGroup.merge(key.group(), rate, Double::sum));
        consumed.add(lags.keySet(), group -> byGroup.getOrDefault(group, 0.0));
    }

    public synchronized Series ofTopics(List<Topic> topics) {
        List<Integer> ids = topics.stream().map(Topic::id).toList();
        return new Series(
                since,
                List.copyOf(times),
                Map.of(
                        TimelineMetric.PUBLISHED_PER_SECOND,
                        published.sum(ids),
                        TimelineMetric.DELIVERED_PER_SECOND,
                        delivered.sum(ids)));
    }

    public synchronized Series ofGroup(String name) {
        List<String> group = List.of(name);
        return new Series(
                since,
                List.copyOf(times),
                Map.of(
                        TimelineMetric.LAG,
                        lag.sum(group),
                        TimelineMetric.LAG_SECONDS,
                        lagSeconds.sum(group),
                        TimelineMetric.CONSUMED_PER_SECOND,
                        consumed.sum(group)));
    }
}
