package io.mq.core.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupPause;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.overview.Gauges.GroupReading;
import io.mq.core.overview.Gauges.PartitionReading;
import io.mq.core.overview.Gauges.TopicReading;
import io.mq.core.overview.Timeline.TimelineMetric;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SamplerTest {
    private static final Topic TOPIC = new Topic(1, "t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);
    private static final NodeReport.Presence NOBODY = new NodeReport.Presence(List.of(), List.of(), List.of());

    private final Map<String, Lag> lags = new TreeMap<>();
    private Traffic own = Traffic.NONE;
    private Map<String, NodeReport> reports = Map.of();
    private long seconds;
    private int listings;
    private DeliveryLimits limits = DeliveryLimits.NONE;
    private final Sampler sampler = new Sampler(
            "n1",
            new SetGauges(),
            Runnable::run,
            () -> Instant.ofEpochSecond(seconds),
            () -> TimeUnit.SECONDS.toNanos(seconds));

    private final class SetGauges implements Gauges {
        @Override
        public Self self() {
            return new Self("n1", "1", true, List.of(), Optional.empty());
        }

        @Override
        public int topicCount() {
            return 1;
        }

        @Override
        public Set<String> groupNames() {
            listings++;
            return new TreeSet<>(lags.keySet());
        }

        @Override
        public List<TopicReading> topics() {
            return List.of(new TopicReading(TOPIC, 0, 0, 0));
        }

        @Override
        public List<GroupReading> groups(Set<String> names) {
            return names.stream()
                    .map(name -> new GroupReading(
                            name,
                            GroupRecord.Kind.LOG,
                            NOBODY,
                            List.of(new PartitionReading(
                                    "t", 0, 9_000 - lags.get(name).messages(), lags.get(name))),
                            List.of(),
                            limits))
                    .toList();
        }

        @Override
        public Optional<GroupReading> group(String name) {
            return groups(Set.of(name)).stream().findAny();
        }

        @Override
        public Map<Integer, Traffic> traffic() {
            return Map.of(1, own);
        }

        @Override
        public Gathered gather() {
            return new Gathered(List.of(), List.of(), reports);
        }
    }

    private void step() {
        seconds += 30;
        sampler.step();
    }

    private Sample sampleAfter(int passed) {
        seconds += passed;
        return sampler.current().join();
    }

    private void setLag(String group, long messages, long ageSeconds) {
        lags.put(group, new Lag(messages, ageSeconds * 1000, 0));
    }

    private List<Double> published() {
        return sampler.timeline().ofTopics(List.of(TOPIC)).values().get(TimelineMetric.PUBLISHED_PER_SECOND);
    }

    @Test
    void historyAveragesWholeStepWhileSampleShowsLatestRate() {
        own = new Traffic(64, 8);
        assertThat(sampleAfter(2).rateOf(TOPIC)).isEqualTo(new Traffic(32, 4));
        step();

        assertThat(sampleAfter(0).rateOf(TOPIC)).isEqualTo(Traffic.NONE);
        assertThat(published()).containsExactly(2.0);
    }

    @Test
    void historyKeepsTheLastHour() {
        for (int i = 1; i <= 130; i++) {
            own = own.plus(new Traffic(30.0 * i, 0));
            step();
        }

        assertThat(published()).hasSize(120).isSorted().startsWith(11.0).endsWith(130.0);
        assertThat(sampler.timeline().ofGroup("g").times()).hasSize(120).startsWith(Instant.ofEpochSecond(330));
    }

    @Test
    void newOrRestartedNodeCausesNoRateSpike() {
        for (int count : new int[] {9_000, 9_030, 0, 60}) {
            reports = Map.of("n2", new NodeReport(Map.of(1, new Traffic(count, 0)), Map.of()));
            step();
        }

        assertThat(published()).containsExactly(0.0, 1.0, 0.0, 2.0);
    }

    @Test
    void membersAndProblemsComeFromTheCoordinatorOfAGroup() {
        setLag("g", 0, 0);
        NodeReport report = new NodeReport(
                Map.of(),
                Map.of(
                        "g",
                        new NodeReport.Presence(
                                List.of(new NodeReport.Member("c", "t"), new NodeReport.Member("c", "u")),
                                List.of("it hangs"),
                                List.of())));
        reports = Map.of("n2", NodeReport.decode(report.encoded()));

        assertThat(sampleAfter(0).groups().get(0))
                .returns(1L, GroupSample::members)
                .returns(GroupSample.State.STUCK, GroupSample::state);
    }

    @ParameterizedTest
    @CsvSource({
        "2000, 60, RISING, WAITING",
        "500, 60, FALLING, ACTIVE",
        "1010, 60, STEADY, WAITING",
        "10, 1, STEADY, ACTIVE"
    })
    void trendIgnoresSmallChangesAndGroupsThatKeepUp(long lag, long age, Lag.Trend trend, GroupSample.State state) {
        setLag("g", 1000, age);
        step();
        setLag("g", lag, age);

        assertThat(sampleAfter(2).groups().get(0))
                .returns(trend, GroupSample::trend)
                .returns(state, GroupSample::state);
    }

    @Test
    void largeSampleIsCachedUntilItExpiresOrGroupIsAdded() {
        IntStream.range(0, 2_000).forEach(i -> setLag("g" + i, 1, 1));
        Sample first = sampleAfter(0);

        assertThat(sampleAfter(2)).isSameAs(first);
        assertThat(sampleAfter(8)).isNotSameAs(first);
        setLag("new", 1, 1);
        assertThat(sampleAfter(0).groups()).extracting(GroupSample::name).contains("new");
    }

    @Test
    void oneGroupOrTopicIsDescribedWithoutListingAllGroups() {
        IntStream.range(0, 2_000).forEach(i -> setLag("g" + i, 1, 1));
        sampleAfter(0);
        setLag("new", 1, 1);
        listings = 0;

        assertThat(sampler.ofGroup("g7").join()).map(GroupSample::name).contains("g7");
        assertThat(sampler.ofGroup("new").join()).map(GroupSample::name).contains("new");
        assertThat(sampler.rateOf(TOPIC).join()).isEqualTo(Traffic.NONE);
        assertThat(listings).isZero();
    }

    @Test
    void stalledAndGrowingGroupsRankAboveAbandonedOnes() {
        setLag("abandoned", 2, 86_400);
        setLag("growing", 5_000, 210);
        setLag("stalled", 4, 90);
        step();
        setLag("growing", 10_000, 240);
        Stall stall = new Stall(Stall.Cause.NOT_COMMITTING, "t", 0, 7, "c", 4_000, Instant.EPOCH);
        NodeReport report = new NodeReport(
                Map.of(), Map.of("stalled", new NodeReport.Presence(List.of(), List.of(), List.of(stall))));
        reports = Map.of("n2", NodeReport.decode(report.encoded()));

        Sample sample = sampleAfter(2);

        assertThat(new Attention(sample).concerns())
                .extracting(concern -> concern.subject().group().orElseThrow())
                .containsExactly("stalled", "growing", "abandoned");
        assertThat(sample.groups()).flatMap(group -> group.presence().stalls()).containsExactly(stall);
        assertThat(new Attention(sample.restrictedTo(topic -> false, group -> true, true)).concerns())
                .isEmpty();
    }

    @Test
    void lagIsReportedAfterOneMinute() {
        setLag("a", 5_000, 59);
        setLag("b", 1, 60);
        assertThat(new Attention(sampleAfter(0)).summary()).isEqualTo("All is well in what you may see.");
        setLag("c", 1_200, 3 * 3600);

        Attention attention = new Attention(sampleAfter(0));

        assertThat(attention.summary()).isEqualTo("mq is running, but 1 thing needs attention.");
        assertThat(attention.concerns())
                .extracting(concern -> concern.text().get())
                .containsExactly(
                        "Group 'c' is 3 hours behind (1,200 messages), and has no active consumers.",
                        "Group 'b' is 1 minute behind (1 message), and has no active consumers.");
    }

    @Test
    void everyGroupIsListedBeforeAnyIsRepeated() {
        setLag("large", 4_000, 600);
        setLag("small", 2, 600);
        reports = Map.of(
                "n2",
                new NodeReport(
                        Map.of(), Map.of("large", new NodeReport.Presence(List.of(), List.of("it hangs"), List.of()))));

        assertThat(new Attention(sampleAfter(0)).concerns())
                .extracting(concern -> concern.subject().group().orElseThrow())
                .containsExactly("large", "small", "large");
    }

    @Test
    void pausedGroupIsShownButIsNoProblem() {
        limits = new DeliveryLimits(0, 0, Optional.of(GroupPause.starting(0, Optional.empty())));
        setLag("a", 5_000, 3600);

        Attention attention = new Attention(sampleAfter(0));

        assertThat(attention.severity()).isEqualTo(Concern.Severity.INFO);
        assertThat(attention.concerns())
                .extracting(concern -> concern.text().get())
                .containsExactly("Group 'a' is paused until it is resumed, with 5,000 messages waiting.");
    }
}
