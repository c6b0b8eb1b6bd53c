package io.mq.ejb.monitoring;

import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.queue.admin.QueueStatistics;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** Converts queue group statistics to Prometheus metrics. Every node reports all queue groups. */
final class QueueMetricSnapshots {
    private final GaugeSnapshot.Builder messages =
            gauge("mq_queue_messages", "Messages of a queue group, by their state.");
    private final GaugeSnapshot.Builder oldest =
            gauge("mq_queue_oldest_age_seconds", "Age of the oldest message that is neither done nor dead.");
    private final GaugeSnapshot.Builder bytes = gauge("mq_queue_state_bytes", "Heap used by a queue group's state.");
    private final GaugeSnapshot.Builder paused =
            gauge("mq_queue_paused_partitions", "Paused partitions. The group's problems give the cause.");
    private final GaugeSnapshot.Builder rateLimit =
            gauge("mq_queue_rate_limit", "The most deliveries per second; 0 for no limit.");
    private final GaugeSnapshot.Builder concurrencyLimit =
            gauge("mq_queue_concurrency_limit", "The most leased messages; 0 for no limit.");
    private final GaugeSnapshot.Builder throttled =
            gauge("mq_queue_throttled", "1 on the coordinator while a limit allows no further lease.");
    private final CounterSnapshot.Builder ended = CounterSnapshot.builder()
            .name("mq_queue_ended_messages")
            .help("Messages that have left a queue group since it was created, by final state.");
    private final CounterSnapshot.Builder timedOut = CounterSnapshot.builder()
            .name("mq_queue_timed_out_attempts")
            .help("Attempts that the group's time limit has ended.");
    private final CounterSnapshot.Builder deadDeleted = CounterSnapshot.builder()
            .name("mq_queue_deleted_dead_letters")
            .help("Dead letters that were deleted before they were redriven or discarded.");

    private static GaugeSnapshot.Builder gauge(String name, String help) {
        return GaugeSnapshot.builder().name(name).help(help);
    }

    private static void count(CounterSnapshot.Builder counter, Labels labels, long value) {
        counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labels)
                .value((double) value)
                .build());
    }

    void add(String group, QueueStatistics queue) {
        Labels labels = Labels.of("group", group, "topic", queue.topic());
        queue.counts().forEach((state, count) -> {
            Labels ofState = labels.add("state", state.toString());
            if (QueueStatistics.FINAL_STATES.contains(state)) {
                count(ended, ofState, count);
            } else {
                messages.dataPoint(StatusCollector.point(ofState, (double) count));
            }
        });
        count(timedOut, labels, queue.attemptsEndedByTimeLimit());
        count(deadDeleted, labels, queue.deadDeleted());
        oldest.dataPoint(StatusCollector.point(labels, queue.oldestAge().toMillis() / 1000.0));
        bytes.dataPoint(StatusCollector.point(labels, (double) queue.stateBytes()));
        paused.dataPoint(StatusCollector.point(labels, queue.pausedPartitions()));
    }

    void addLimits(String group, DeliveryLimits limits, boolean isThrottled) {
        Labels labels = Labels.of("group", group);
        rateLimit.dataPoint(StatusCollector.point(labels, limits.rate()));
        concurrencyLimit.dataPoint(StatusCollector.point(labels, limits.concurrency()));
        throttled.dataPoint(StatusCollector.point(labels, isThrottled ? 1 : 0));
    }

    List<MetricSnapshot> build() {
        return List.of(
                messages.build(),
                oldest.build(),
                bytes.build(),
                paused.build(),
                ended.build(),
                timedOut.build(),
                deadDeleted.build(),
                rateLimit.build(),
                concurrencyLimit.build(),
                throttled.build());
    }
}
