package io.mq.web.representation;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.message.DeliveryState;
import io.mq.core.overview.Attention;
import io.mq.core.overview.Concern;
import io.mq.core.overview.Gauges.TopicReading;
import io.mq.core.overview.GroupSample;
import io.mq.core.overview.Sample;
import io.mq.core.overview.Timeline;
import io.mq.core.overview.Timeline.TimelineMetric;
import io.mq.core.overview.Traffic;
import io.mq.web.representation.GroupJson.GroupSummary;
import io.mq.web.representation.TopicJson.TopicSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of the overview and its history. */
public final class OverviewJson {
    /**
     * The maximum number of problems in the overview, about one screenful. Users can find the remaining problems in the
     * topic and group lists.
     */
    private static final int CONCERNS_MAX = 20;

    private static final int ROWS_MAX = 5;

    private OverviewJson() {}

    /** Rounds to two decimals. That is enough for a rate of one message per sampling interval not to show as zero. */
    static double rounded(double metric) {
        return Math.rint(metric * 100) / 100;
    }

    @Schema(
            requiredProperties = {
                "time",
                "nodeId",
                "version",
                "health",
                "totals",
                "attention",
                "attentionTotal",
                "nodes",
                "busiestTopics",
                "slowestGroups"
            })
    public record Overview(
            @Schema(format = "date-time", description = "When the statistics were sampled")
            String time,

            String nodeId,
            String version,
            OverallHealth health,
            Totals totals,

            @Schema(description = "The 20 most severe problems")
            List<AttentionItem> attention,

            int attentionTotal,

            @Schema(description = "Empty without permission to describe the cluster")
            List<NodeSummary> nodes,

            List<TopicSummary> busiestTopics,
            List<GroupSummary> slowestGroups,
            History history) {

        /** @param history null if it was not requested */
        public static Overview of(Sample sample, History history) {
            Attention attention = new Attention(sample);
            return new Overview(
                    sample.time().toString(),
                    sample.self().nodeId(),
                    sample.self().version(),
                    OverallHealth.of(attention),
                    Totals.of(sample),
                    attention.concerns().stream()
                            .limit(CONCERNS_MAX)
                            .map(AttentionItem::of)
                            .toList(),
                    attention.concerns().size(),
                    sample.nodes().stream().map(NodeSummary::of).toList(),
                    busiest(sample),
                    slowest(sample),
                    history);
        }

        private static List<TopicSummary> busiest(Sample sample) {
            Comparator<TopicReading> byTraffic = Comparator.comparingDouble(topic -> {
                Traffic rate = sample.rateOf(topic.topic());
                return rate.published() + rate.delivered();
            });
            return TopicSummary.all(
                    greatest(sample.topics(), byTraffic.thenComparingLong(TopicReading::messages)), sample);
        }

        private static List<GroupSummary> slowest(Sample sample) {
            List<GroupSample> behind = sample.groups().stream()
                    .filter(group -> group.lag().messages() > 0)
                    .toList();
            return greatest(
                            behind,
                            Comparator.comparingLong(group -> group.lag().ageMillis()))
                    .stream()
                    .map(GroupSummary::of)
                    .toList();
        }

        /** Selects the top rows without a full sort, which would dominate the request's cost with thousands of rows. */
        private static <T> List<T> greatest(List<T> all, Comparator<T> order) {
            List<T> best = new ArrayList<>();
            for (T each : all) {
                if (best.size() == ROWS_MAX && order.compare(each, best.get(ROWS_MAX - 1)) > 0) {
                    best.remove(ROWS_MAX - 1);
                }
                if (best.size() < ROWS_MAX) {
                    best.add(each);
                    best.sort(order.reversed());
                }
            }
            return best;
        }
    }

    @Schema(requiredProperties = {"state", "text"})
    public record OverallHealth(
            @Schema(enumeration = {"ok", "warning", "critical"})
            String state,

            String text) {
        static OverallHealth of(Attention attention) {
            return new OverallHealth(
                    attention.severity() == Concern.Severity.INFO ? "ok" : EnumNames.of(attention.severity()),
                    attention.summary());
        }
    }

    @Schema(
            requiredProperties = {
                "topics",
                "partitions",
                "messages",
                "bytes",
                "scheduled",
                "groups",
                "members",
                "lag",
                "delayed",
                "parked",
                "dead",
                "publishedPerSecond",
                "deliveredPerSecond"
            })
    public record Totals(
            int topics,
            long partitions,
            long messages,
            long bytes,
            long scheduled,
            int groups,
            long members,
            long lag,
            long delayed,
            long parked,
            long dead,
            double publishedPerSecond,
            double deliveredPerSecond) {
        static Totals of(Sample sample) {
            List<TopicReading> topics = sample.topics();
            List<GroupSample> groups = sample.groups();
            Traffic rate =
                    topics.stream().map(each -> sample.rateOf(each.topic())).reduce(Traffic.NONE, Traffic::plus);
            return new Totals(
                    topics.size(),
                    sum(topics, each -> each.topic().partitions()),
                    sum(topics, TopicReading::messages),
                    sum(topics, TopicReading::bytes),
                    sum(topics, TopicReading::scheduled),
                    groups.size(),
                    sum(groups, GroupSample::members),
                    sum(groups, each -> each.lag().messages()),
                    sum(groups, each -> each.count(DeliveryState.DELAYED)),
                    sum(groups, each -> each.count(DeliveryState.PARKED)),
                    sum(groups, each -> each.count(DeliveryState.DEAD)),
                    rounded(rate.published()),
                    rounded(rate.delivered()));
        }

        private static <T> long sum(List<T> all, ToLongFunction<T> metric) {
            return all.stream().mapToLong(metric).sum();
        }
    }

    @Schema(requiredProperties = {"severity", "kind", "text"})
    public record AttentionItem(
            @Schema(enumeration = {"critical", "warning", "info"})
            String severity,

            @Schema(
                    enumeration = {
                        "no_leader",
                        "node_silent",
                        "node_problem",
                        "transaction_in_doubt",
                        "group_problem",
                        "dead_letters",
                        "lag"
                    })
            String kind,

            String text,
            String node,
            String topic,
            String group) {
        static AttentionItem of(Concern concern) {
            return new AttentionItem(
                    EnumNames.of(concern.severity()),
                    EnumNames.of(concern.kind()),
                    concern.text().get(),
                    concern.subject().node().orElse(null),
                    concern.subject().topic().orElse(null),
                    concern.subject().group().orElse(null));
        }
    }

    @Schema(requiredProperties = {"nodeId", "silent"})
    public record NodeSummary(String nodeId, boolean silent, Long usableDiskBytes) {
        static NodeSummary of(ClusterDescription.Node node) {
            return new NodeSummary(node.nodeId(), node.isSilent(), GroupJson.orNull(node.usableDiskBytes()));
        }
    }

    /**
     * Time series, as parallel lists with one value per entry of {@code times}. A history of topics has only the
     * publish and delivery rates. A history of a group has only the lag and the consumption rate.
     */
    @Schema(requiredProperties = {"since", "stepSeconds", "times"})
    public record History(
            @Schema(format = "date-time", description = "When the node started")
            String since,

            long stepSeconds,
            @Schema(description = "Seconds since 1970") List<Long> times,
            @Schema(description = "Present for topics") List<Double> publishedPerSecond,
            @Schema(description = "Present for topics") List<Double> deliveredPerSecond,
            @Schema(description = "Present for a group") List<Double> lag,
            @Schema(description = "Present for a group") List<Double> lagSeconds,
            @Schema(description = "Present for a group") List<Double> consumedPerSecond) {
        public static History of(Timeline.Series series) {
            return new History(
                    series.since().toString(),
                    Timeline.STEP.toSeconds(),
                    series.times().stream().map(Instant::getEpochSecond).toList(),
                    column(series, TimelineMetric.PUBLISHED_PER_SECOND),
                    column(series, TimelineMetric.DELIVERED_PER_SECOND),
                    column(series, TimelineMetric.LAG),
                    column(series, TimelineMetric.LAG_SECONDS),
                    column(series, TimelineMetric.CONSUMED_PER_SECOND));
        }

        private static List<Double> column(Timeline.Series series, TimelineMetric metric) {
            List<Double> values = series.values().get(metric);
            return values == null
                    ? null
                    : values.stream().map(OverviewJson::rounded).toList();
        }
    }
}
