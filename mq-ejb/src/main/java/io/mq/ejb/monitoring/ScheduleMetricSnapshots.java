package io.mq.ejb.monitoring;

import io.mq.core.broker.schedule.ScheduleStatistics;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** Converts the statistics of repeating schedules to Prometheus metrics. */
final class ScheduleMetricSnapshots {

    private ScheduleMetricSnapshots() {}

    static List<MetricSnapshot> of(ScheduleStatistics statistics) {
        return List.of(
                GaugeSnapshot.builder()
                        .name("mq_schedules")
                        .help("Repeating schedules by state; 0 unless this node leads shard 0.")
                        .dataPoint(StatusCollector.point(Labels.of("state", "active"), statistics.active()))
                        .dataPoint(StatusCollector.point(Labels.of("state", "paused"), statistics.paused()))
                        .dataPoint(StatusCollector.point(Labels.of("state", "failing"), statistics.failing()))
                        .build(),
                StatusCollector.counter(
                        "mq_schedule_occurrences", "Occurrences that this node has published.", statistics.published()),
                StatusCollector.counter(
                        "mq_schedule_misses",
                        "Times that a schedule has left out missed occurrences.",
                        statistics.misses()),
                CounterSnapshot.builder()
                        .name("mq_schedule_lateness_seconds")
                        .help("Time from being due to being stored, summed over the occurrences.")
                        .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                                .value(statistics.latenessMillis() / 1000.0)
                                .build())
                        .build());
    }
}
