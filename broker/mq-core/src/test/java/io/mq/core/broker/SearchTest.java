package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.filter.Filter;
import io.mq.core.message.Due;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.search.Criteria;
import io.mq.core.search.Direction;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.core.search.Window;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.LogGaps;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    private Path root;

    private BrokerFixture fixture;
    private Broker broker;

    @BeforeEach
    void start() {
        fixture = new BrokerFixture(root);
        broker = fixture.start();
        fixture.create("t", 3);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private static Query query(String text, int max, String cursor) {
        return new Query(
                "t", Optional.empty(), new Criteria(Optional.empty(), Map.of(), text, Filter.ALL), max, 8, cursor);
    }

    private static List<String> texts(Findings findings) {
        return findings.hits().stream()
                .map(hit -> StandardCharsets.UTF_8
                        .decode(hit.record().payload().duplicate())
                        .toString()
                        .strip())
                .toList();
    }

    private List<String> allPages(String text, int max, Window window, Direction direction) {
        List<String> found = new ArrayList<>();
        for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
            Findings page = broker.searches()
                    .search(query(text, max, cursor.get()), window, direction)
                    .join();
            found.addAll(texts(page));
            cursor = page.cursor();
        }
        return found;
    }

    private void publish(int partition, List<Record> records) {
        broker.batchPublisher()
                .publish("t", OptionalInt.of(partition), RecordBatch.of(records), Optional.empty(), Due.NOW)
                .join();
        fixture.passTime(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"1, false, false", "2, true, false", "3, true, true"})
    @Tag("slow")
    void pagingReturnsEachMatchOnceInTimeOrderForAnyBatchSize(long seed, boolean isFromDisk, boolean isEncrypted)
            throws IOException {
        if (isEncrypted) {
            broker = fixture.set("mq.encryption.master-key", "00".repeat(32)).restart();
        }
        Random random = new Random(seed);
        List<String> all = new ArrayList<>();
        for (int batch = 0; batch < 80; batch++) {
            boolean isLarge = random.nextInt(6) == 0;
            List<Record> records = new ArrayList<>();
            for (int rest = isLarge ? 1 : 1 + random.nextInt(40); rest > 0; rest--) {
                String text = "m" + all.size();
                all.add(text);
                records.add(Records.record(text + " ".repeat(random.nextInt(isLarge ? 200_000 : 200))));
            }
            publish(random.nextInt(3), records);
        }
        if (isFromDisk) {
            broker = fixture.restart();
        }

        for (String text : List.of("", "7")) {
            List<String> expected = new ArrayList<>(
                    all.stream().filter(each -> each.contains(text)).toList());
            assertThat(allPages(text, 17, Window.ALL, Direction.OLDEST)).isEqualTo(expected);
            Collections.reverse(expected);
            assertThat(allPages(text, 17, Window.ALL, Direction.NEWEST)).isEqualTo(expected);
        }
    }

    @Test
    void searchReturnsTheMatchesUpToDamageAndPassesADeclaredGap() throws IOException {
        IntStream.range(0, 3).forEach(i -> publish(0, List.of(Records.record("m" + i + " ".repeat(40_000)))));
        broker = fixture.restart();
        Files.write(root.resolve("shards/0/topics/t-1/0/00000000000000000001.log"), new byte[0]);
        assertThat(texts(broker.searches()
                        .search(query("", 9, ""), Window.ALL, Direction.NEWEST)
                        .join()))
                .containsExactly("m2");

        fixture.close();
        StateImage image = fixture.store().load();
        fixture.replace(LogGaps.withGaps(image, List.of(new LogGap(new PartitionId(1, 0), 1, 2))));
        broker = fixture.start();
        assertThat(allPages("", 9, Window.ALL, Direction.NEWEST)).containsExactly("m2", "m0");
        assertThat(allPages("", 9, Window.ALL, Direction.OLDEST)).containsExactly("m0", "m2");

        broker.topics()
                .alter("t", 0, TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT))
                .join();
        assertThat(broker.gaps().accept("t", false).join()).hasSize(1);
        assertThat(allPages("", 9, Window.ALL, Direction.NEWEST)).containsExactly("m2", "m0");
        assertThat(allPages("", 9, Window.ALL, Direction.OLDEST)).containsExactly("m0", "m2");
    }

    @Test
    void timeBoundsAreInclusive() {
        IntStream.range(0, 9).forEach(i -> publish(i % 3, List.of(Records.record("m" + i))));
        Window window = new Window(
                Optional.of(BrokerFixture.START.plusSeconds(2)),
                Optional.of(BrokerFixture.START.plusSeconds(4)),
                Optional.empty(),
                Optional.empty());

        assertThat(allPages("", 2, window, Direction.NEWEST)).containsExactly("m4", "m3", "m2");
    }

    @Test
    void expiredMessagesAreNotFound() {
        publish(0, List.of(Expiry.withTtl(Records.record("gone"), Duration.ofMillis(500)), Records.record("kept")));

        assertThat(allPages("", 9, Window.ALL, Direction.NEWEST)).containsExactly("kept");
    }

    @Test
    @Tag("slow")
    void searchStopsAtScanLimitAndResumesFromCursor() {
        publish(0, List.of(Records.record("needle")));
        Record hay = Records.record("x".repeat(250_000));
        IntStream.range(0, 280).forEach(i -> publish(i % 3, List.of(hay)));

        Findings first = broker.searches()
                .search(query("needle", 9, ""), Window.ALL, Direction.NEWEST)
                .join();

        assertThat(first.hits()).isEmpty();
        assertThat(first.scanned() + first.remaining()).isEqualTo(281);
        assertThat(allPages("needle", 9, Window.ALL, Direction.NEWEST)).containsExactly("needle");
    }

    @Test
    void waitingTailFindsMatchInNewlyAddedPartition() {
        IntStream.range(0, 3).forEach(i -> publish(i, List.of(Records.record("hit" + i))));
        Findings last = broker.searches().tail(query("hit", 9, ""), 2, LONG).join();
        CompletableFuture<Findings> next =
                broker.searches().tail(query("hit", 9, last.cursor().orElseThrow()), 2, LONG);

        fixture.publish("t", 1, "miss");
        broker.topics().alter("t", 4, TopicConfig.DEFAULTS).join();
        fixture.publish("t", 3, "hit3");

        assertThat(texts(last)).containsExactly("hit1", "hit2");
        assertThat(texts(next.join())).containsExactly("hit3");
    }

    @Test
    @Tag("slow")
    void truncatedTailReportsNumberOfUnsearchedMessages() {
        publish(0, List.of(Records.record("hit")));
        List<Record> hay = List.of(Records.record(" ".repeat(250 << 10)));
        IntStream.range(0, 270).forEach(i -> publish(0, hay));
        publish(0, List.of(Records.record("hit")));

        Findings cutShort = broker.searches().tail(query("hit", 9, ""), 2, LONG).join();
        Findings whole = broker.searches().tail(query("hit", 9, ""), 1, LONG).join();

        assertThat(cutShort.hits()).hasSize(1);
        assertThat(cutShort.unsearched()).isPositive().isEqualTo(272 - cutShort.scanned());
        assertThat(whole.unsearched()).isZero();
    }

    @Test
    void cursorIsRejectedAfterTopicIsRecreated() {
        String cursor = broker.searches()
                .tail(query("", 1, ""), 0, Duration.ZERO)
                .join()
                .cursor()
                .orElseThrow();
        broker.topics().delete("t").join();
        fixture.create("t", 3);

        assertThatThrownBy(() ->
                        broker.searches().tail(query("", 1, cursor), 0, LONG).join())
                .hasMessageContaining("start over");
    }

    @Test
    void concurrentTailsAreLimitedAndEndOnDrain() {
        Supplier<CompletableFuture<Findings>> tail =
                () -> broker.searches().tail(query("", 1, ""), 0, Duration.ofHours(1));
        List<CompletableFuture<Findings>> tails =
                Stream.generate(tail).limit(128).toList();
        assertThatThrownBy(tail::get).hasMessageContaining("128 running tails");

        broker.drain();

        tails.forEach(each -> assertThat(each.exceptionally(refused -> null)).succeedsWithin(LONG));
    }
}
