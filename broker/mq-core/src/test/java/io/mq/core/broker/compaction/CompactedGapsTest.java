package io.mq.core.broker.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.kafka.OffsetsOutput;
import io.mq.core.broker.kafka.PartitionFetch;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.LogGaps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactedGapsTest {

    private static final LogGap GAP = new LogGap(new PartitionId(1, 0), 1, 2);

    private BrokerFixture fixture;

    @BeforeEach
    void loseTheSecondOfThreeSegments(@TempDir Path root) throws IOException {
        fixture = new BrokerFixture(root).set("mq.retention.interval", "100ms").set("mq.checkpoint.interval", "100ms");
        fixture.start();
        fixture.create("t", 1);
        List.of("a", "b", "c").forEach(this::publish);
        fixture.close();
        Files.write(root.resolve("shards/0/topics/t-1/0/00000000000000000001.log"), new byte[0]);
        recoverWith(GAP);
        fixture.broker()
                .topics()
                .alter("t", 0, TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT))
                .join();
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private void publish(String key) {
        fixture.broker()
                .publisher()
                .publish(BrokerFixture.request("t", Records.record(key, " ".repeat(40_000))))
                .join();
    }

    private void recoverWith(LogGap... gaps) throws IOException {
        fixture.restartWith(image -> LogGaps.withGaps(image, List.of(gaps)));
    }

    private CompactedGaps gaps() {
        return fixture.broker().gaps();
    }

    private long firstFrom(long offset) {
        return fixture.broker()
                .reader()
                .fetch("t", 0, offset, 1, 1 << 20, Duration.ZERO)
                .join()
                .messages()
                .get(0)
                .offset();
    }

    @Test
    void gapIsReportedUntilAcceptedAndAgainIfItGrows() throws IOException {
        assertThat(gaps().accept("t", true).join()).containsExactly(GAP);
        assertThat(fixture.broker().status().health().problems())
                .anyMatch(problem -> problem.contains("offset 1 of partition 0; run 'mq topic accept-gaps t'"));
        assertThatThrownBy(() -> firstFrom(1)).hasMessageContaining("mq topic accept-gaps");

        assertThat(gaps().accept("t", false).join()).containsExactly(GAP);
        recoverWith(GAP);
        assertThat(gaps().problems()).isEmpty();
        assertThat(firstFrom(1)).isEqualTo(2);

        recoverWith(new LogGap(GAP.partition(), 1, 3));
        assertThat(gaps().problems()).hasSize(1);
    }

    @Test
    void gapThatARestoreExtendsMustBeAcceptedAgain() throws IOException {
        gaps().accept("t", false).join();

        // A restore adds its gaps to those of the snapshot.
        recoverWith(GAP, new LogGap(GAP.partition(), 1, 3));

        assertThat(gaps().problems()).hasSize(1);
    }

    @Test
    void readersAndCompactionPassAnAcceptedGap() {
        gaps().accept("t", false).join();

        RecordingSubscriber member = RecordingSubscriber.unlimited();
        fixture.join("g", "m", "t", member);
        await().atMost(Duration.ofMinutes(1)).until(() -> member.offsets().equals(List.of(0L, 2L)));

        PartitionFetch kafka = new PartitionFetch("t", 0, 1, 1 << 20);
        fixture.broker()
                .kafkaLogs()
                .fetch(OffsetsOutput.request(Duration.ZERO, kafka), new OffsetsOutput())
                .join();
        assertThat(OffsetsOutput.offsets(kafka)).containsExactly(2L);
        assertThat(fixture.broker()
                        .reader()
                        .fetchBatches("t", 0, 1, 1 << 20, Duration.ZERO)
                        .join()
                        .messages())
                .isOne();

        List.of("a", "c").forEach(this::publish);
        fixture.passTime(Duration.ofDays(2));
        await().atMost(Duration.ofMinutes(1)).until(() -> firstFrom(0) == 3);
    }
}
