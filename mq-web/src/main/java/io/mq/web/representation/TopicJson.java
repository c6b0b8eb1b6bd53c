package io.mq.web.representation;

import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.config.DurationText;
import io.mq.core.message.Lifetime;
import io.mq.core.message.TopicConfig;
import io.mq.core.overview.Gauges;
import io.mq.core.overview.Sample;
import io.mq.core.overview.Traffic;
import io.mq.web.request.Field;
import io.mq.web.request.Required;
import io.mq.web.request.Within;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The JSON representations of topics. */
public final class TopicJson {

    private static final String FOREVER = "forever";

    private TopicJson() {}

    /**
     * A topic's settings. Omitted members default to the broker's configuration.
     *
     * @param retention such as {@code 7d}, or {@code forever}
     * @param retentionBytes per partition; 0 for no limit
     * @param messageBytesMax the maximum total size of key, payload and headers
     * @param validateCompressed whether a compressed batch is decompressed and validated before it is stored
     * @param ttl how long a message remains deliverable, in the format of {@code retention}
     * @param keepUnsettled whether retention keeps messages that a queue group has not settled
     */
    public record TopicSettings(
            String retention,
            @Within(min = 0) Long retentionBytes,
            @Within(min = 1) Integer messageBytesMax,
            Boolean validateCompressed,
            String ttl,
            Boolean keepUnsettled) {

        public static TopicConfig read(TopicSettings config) {
            if (config == null) {
                return TopicConfig.DEFAULTS;
            }
            return TopicConfig.asked(
                            span("config.retention", config.retention),
                            config.retentionBytes == null
                                    ? OptionalLong.empty()
                                    : OptionalLong.of(config.retentionBytes),
                            config.messageBytesMax == null
                                    ? OptionalInt.empty()
                                    : OptionalInt.of(config.messageBytesMax),
                            Optional.ofNullable(config.validateCompressed))
                    .withLifetime(
                            new Lifetime(span("config.ttl", config.ttl), Optional.ofNullable(config.keepUnsettled)));
        }

        private static Optional<Duration> span(String name, String given) {
            return Optional.ofNullable(given)
                    .map(text -> text.equals(FOREVER) ? Duration.ZERO : Field.duration(name, text));
        }

        private static String shown(Optional<Duration> span) {
            return span.map(age -> age.isZero() ? FOREVER : DurationText.format(age))
                    .orElse(null);
        }

        static TopicSettings of(TopicConfig config) {
            return new TopicSettings(
                    shown(config.shownRetention()),
                    config.shownRetentionBytes().isPresent()
                            ? (Long) config.shownRetentionBytes().getAsLong()
                            : null,
                    config.messageBytesMax().isPresent()
                            ? (Integer) config.messageBytesMax().getAsInt()
                            : null,
                    config.validateCompressed().orElse(null),
                    shown(config.lifetime().ttl()),
                    config.lifetime().keepUnsettled().orElse(null));
        }
    }

    /** @param partitions 1 if omitted or 0 */
    public record CreateTopic(
            @Required String name, @Within(min = 0) Integer partitions, TopicSettings config) {}

    /** Omitted members stay unchanged. A partition count of 0 counts as omitted. */
    public record AlterTopic(@Within(min = 0) Integer partitions, TopicSettings config) {}

    /**
     * @param groups the number of groups that read the topic; {@code lag} and {@code dead} are sums over these groups
     */
    public record TopicSummary(
            String name,
            int partitions,
            long messages,
            long bytes,
            long scheduled,
            double publishedPerSecond,
            double deliveredPerSecond,
            int groups,
            long lag,
            long dead) {
        public static List<TopicSummary> all(List<Gauges.TopicReading> topics, Sample sample) {
            Map<String, Sample.Readers> readers = sample.readersOf(
                    topics.stream().map(each -> each.topic().name()).collect(Collectors.toSet()));
            return topics.stream()
                    .map(each -> of(
                            each,
                            sample.rateOf(each.topic()),
                            readers.getOrDefault(each.topic().name(), Sample.Readers.NONE)))
                    .toList();
        }

        private static TopicSummary of(Gauges.TopicReading reading, Traffic rate, Sample.Readers readers) {
            return new TopicSummary(
                    reading.topic().name(),
                    reading.topic().partitions(),
                    reading.messages(),
                    reading.bytes(),
                    reading.scheduled(),
                    OverviewJson.rounded(rate.published()),
                    OverviewJson.rounded(rate.delivered()),
                    readers.groups(),
                    readers.lag(),
                    readers.dead());
        }
    }

    /** @param nextPageToken absent on the last page */
    public record TopicList(List<TopicSummary> topics, int total, String nextPageToken) {}

    /**
     * One partition.
     *
     * @param startOffset the oldest retained offset
     * @param endOffset the offset that the next message will get
     */
    public record TopicPartition(int partition, long startOffset, long endOffset, long bytes) {}

    public record TopicDetails(
            String name,
            int id,
            TopicSettings config,
            String createdAt,
            List<TopicPartition> partitions,
            long messages,
            long bytes,
            long scheduled,
            Double publishedPerSecond,
            Double deliveredPerSecond) {
        public static TopicDetails of(TopicDescription description) {
            return of(description, Optional.empty());
        }

        public static TopicDetails of(TopicDescription description, Optional<Traffic> rate) {
            return new TopicDetails(
                    description.topic().name(),
                    description.topic().id(),
                    TopicSettings.of(description.topic().config()),
                    description.topic().createdAt().toString(),
                    description.partitions().stream()
                            .map(p -> new TopicPartition(p.partition(), p.start(), p.end(), p.bytes()))
                            .toList(),
                    description.messages(),
                    description.bytes(),
                    description.scheduled(),
                    rate.map(Traffic::published).map(OverviewJson::rounded).orElse(null),
                    rate.map(Traffic::delivered).map(OverviewJson::rounded).orElse(null));
        }
    }
}
