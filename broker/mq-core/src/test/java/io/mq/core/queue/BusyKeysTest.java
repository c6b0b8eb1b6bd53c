package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.queue.admin.Listing;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BusyKeysTest extends QueueFixture {
    /** More than a queue reads in order with this test's memory. */
    private static final int BUSY = 4000;

    @BeforeEach
    void useLittleMemoryAndLetScansTakeAnyTime() throws IOException {
        fixture.freezeNanoTime();
        fixture.set("mq.queues.state-bytes-max", "4MiB").restart();
    }

    private static Record job(String key, int number) {
        return record(key, key + "/" + (1_000_000 + number));
    }

    private static Record with(String header, String value, Record record) {
        return record.with(List.of(new Header(header, value)));
    }

    private void publishInBatches(int count, IntFunction<Record> records) {
        IntStream.range(0, count / 1000).forEach(batch -> publish(1000, i -> records.apply(batch * 1000 + i)));
    }

    private void parkBusyKey() {
        publishInBatches(BUSY, i -> job("hot", i));
        settle(receive(1), Action.PARK);
    }

    private void freeBusyKey() {
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
    }

    private List<LeasedMessage> receiveRuns(Selection selection, int max) {
        WorkRequest request =
                new WorkRequest(TOPIC, GROUP, "w", "test", StartPosition.EARLIEST, Optional.empty(), true);
        return queues().receive(request.withSelection(selection), max, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    private List<String> processAll() {
        return processAll(Selection.PLAIN);
    }

    private List<String> processAll(Selection selection) {
        List<String> all = new ArrayList<>();
        for (var some = receiveRuns(selection, 1000); !some.isEmpty(); some = receiveRuns(selection, 1000)) {
            settle(some, Action.ACK);
            all.addAll(texts(some));
        }
        return all;
    }

    private static void assertKeysInOrder(List<String> jobs, int count) {
        assertThat(jobs.size()).isEqualTo(count);
        jobs.stream()
                .collect(Collectors.groupingBy(text -> text.substring(0, text.indexOf('/'))))
                .values()
                .forEach(ofKey -> assertThat(ofKey).isSorted().doesNotHaveDuplicates());
    }

    private static void printTime(String what, Runnable work) {
        long start = System.nanoTime();
        Duration cpuBefore = cpuTime();
        work.run();
        System.out.printf(
                "%s: %d ms, %d ms of CPU time%n",
                what,
                (System.nanoTime() - start) / 1_000_000,
                cpuTime().minus(cpuBefore).toMillis());
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** With {@code -Dmq.test.scale=50}, this measures a million jobs. */
    @Test
    void otherJobsPassABusyKeyInBoundedMemory() throws IOException {
        fixture.set("mq.queues.state-bytes-max", "40MiB").restart();
        int count = 20_000 * Math.max(1, Integer.getInteger("mq.test.scale", 1));
        Record hot = record("hot", "x".repeat(100));
        publishInBatches(count, i -> hot);
        publish(record("other", "other"));

        printTime("passing %d jobs in a new group".formatted(count), () -> {
            settle(receive(1), Action.PARK);
            assertThat(texts(receive(1))).containsExactly("other");
        });
        publish(record("keyless"));
        printTime("passing them again", () -> assertThat(texts(receive(1))).containsExactly("keyless"));
        fixture.restart();
        printTime("passing them after a restart", () -> {
            publish(record("third", "third"));
            assertThat(texts(receive(1))).containsExactly("third");
        });

        awaitCount(DeliveryState.BLOCKED, count - 1);
        System.out.printf("queue state: %d bytes%n", statistics().stateBytes());
        assertThat(statistics().stateBytes()).isLessThan(1_000_000);
        assertThat(statistics().count(DeliveryState.READY)).isZero();
        assertThat(statistics().pauses()).isEmpty();
        assertThat(explain(count - 1).behindOffset()).hasValue(0);

        publishInBatches(count / 5, i -> job("k" + i % 1000, i));
        printTime(
                "processing %d jobs of 1000 other keys".formatted(count / 5),
                () -> assertThat(processAll().size()).isEqualTo(count / 5));
        freeBusyKey();
        printTime(
                "draining the busy key in runs",
                () -> assertThat(processAll().size()).isEqualTo(count));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void singleHandlerGivesOtherKeysTurns(boolean isByPriority) {
        publishInBatches(BUSY, i -> job("hot", i));
        publishInBatches(BUSY, i -> job("second", i));
        publish(job("other", 0), job("other", 1), record("keyless/"));
        settle(receive(1), Action.RELEASE);
        awaitCount(DeliveryState.READY, 4);

        List<String> jobs = processOneByOne(Selection.parse("", isByPriority, false), 12);

        assertThat(jobs).contains("hot/1000005", "second/1000001", "other/1000001", "keyless/");
        assertKeysInOrder(jobs, 12);
    }

    @Test
    void evenlyMixedBusyKeysKeepTheOrderOfTheLog() {
        publishInBatches(BUSY, i -> record("k" + i % 5, "m" + (10_000 + i)));
        settle(receive(1), Action.RELEASE);
        awaitCount(DeliveryState.READY, 5);

        assertThat(processOneByOne(Selection.PLAIN, 12)).isSorted();
    }

    @Test
    void turnsOverruleNeitherPrioritiesNorTheOrderOfKeyAffinity() {
        publishInBatches(BUSY, i -> with(Priority.HEADER, "5", job("hot", i)));
        publish(job("other", 0));
        settle(receive(1), Action.RELEASE);
        awaitCount(DeliveryState.READY, 2);

        assertThat(processOneByOne(Selection.parse("", true, false), 4)).allMatch(job -> job.startsWith("hot"));
        assertThat(processOneByOne(Selection.parse("", false, true), 4)).allMatch(job -> job.startsWith("hot"));
    }

    private List<String> processOneByOne(Selection selection, int count) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<LeasedMessage> one = receiveRuns(selection, 1);
            settle(one, Action.ACK);
            all.addAll(texts(one));
        }
        return all;
    }

    @Test
    void blockedJobsThatWereLeftInTheLogSurviveRetention() {
        parkBusyKey();
        awaitCount(DeliveryState.BLOCKED, BUSY - 1);

        fixture.passTime(Duration.ofDays(30));
        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 0);

        freeBusyKey();
        assertKeysInOrder(processAll(), BUSY);
    }

    @Test
    void secondBusyKeyIsPassedAndDrainsBehindTheFirst() throws IOException {
        parkBusyKey();
        publishInBatches(BUSY, i -> job("second", i));
        publish(record("other"));
        List<LeasedMessage> second = receive(1);

        assertThat(processAll()).containsExactly("other");
        fixture.restart();
        settle(second, Action.RELEASE);
        assertKeysInOrder(processAll(), BUSY);
        freeBusyKey();
        assertKeysInOrder(processAll(), BUSY);
        assertThat(statistics().count(DeliveryState.FILTERED)).isZero();
    }

    @Test
    void hundredsOfBusyKeysAllRunAtOnceAndStayInOrder() {
        parkBusyKey();
        publishInBatches(6000, i -> job("block" + i / 40, i));
        publishInBatches(6000, i -> job("mixed" + i % 150, i));

        List<LeasedMessage> heads = new ArrayList<>();
        await().until(() -> !heads.addAll(receive(1000)));

        assertThat(heads).hasSize(300);
        assertThat(statistics().stateBytes()).isLessThan(400_000);
        settle(heads, Action.RELEASE);
        assertKeysInOrder(processAll(), 12_000);
    }

    @Test
    void keysWithAffinityDrainInOrderWhileTheQueueCatchesUp() {
        parkBusyKey();
        publishInBatches(6000, i -> job(i % 2 == 0 ? "hot" : "k" + i % 7, BUSY + i));
        settle(receive(5), Action.RELEASE);
        freeBusyKey();

        assertKeysInOrder(processAll(Selection.parse("", true, true)), BUSY + 6000);
    }

    @Test
    void longTrafficPastAParkedKeyLeavesListingsAndPrioritiesIntact() {
        parkBusyKey();
        publishInBatches(15_000, i -> record("m"));
        assertThat(processAll()).hasSize(15_000);
        publish(job("hot", BUSY));

        Listing.Request request = new Listing.Request(DeliveryState.READY, "", 1000, "");
        int pages = 0;
        int listed = 0;
        do {
            Listing page = queues().operations().list(TOPIC, GROUP, request).join();
            listed += page.messages().size();
            pages++;
            request = page.nextToken().isEmpty()
                    ? null
                    : new Listing.Request(DeliveryState.READY, "", 1000, page.nextToken());
        } while (request != null);
        assertThat(listed).isEqualTo(BUSY);
        assertThat(pages).isEqualTo(BUSY / 1000);

        publishInBatches(3000, i -> record("m"));
        publish(with(Priority.HEADER, "9", job("hot", BUSY + 1)), with(Priority.HEADER, "9", record("k", "urgent")));
        assertThat(texts(receiveRuns(Selection.parse("", true, false), 1))).containsExactly("urgent");
    }

    @Test
    void selectorFindsItsJobBehindABusyKeyAndUnwantedJobs() {
        parkBusyKey();
        publishInBatches(3000, i -> record("unwanted"));
        publish(with("color", "red", record("wanted")));

        assertThat(processAll(Selection.parse("color = 'red'", false, false))).containsExactly("wanted");
    }

    @Test
    void filteredJobDoesNotFollowItsSuccessorWhenTheFilterWidens() {
        configure("color IS NULL", 5, RetryPolicy.AfterLastAttempt.DEAD_LETTER);
        parkBusyKey();
        publish(with("color", "red", record("k", "first")), record("k", "second"));

        assertThat(processAll()).containsExactly("second");
        configure("", 5, RetryPolicy.AfterLastAttempt.DEAD_LETTER);
        freeBusyKey();
        assertKeysInOrder(processAll(), BUSY);
        assertThat(statistics().count(DeliveryState.FILTERED)).isOne();
    }

    @Test
    void jobsExpireBehindABusyKey() {
        parkBusyKey();
        publish(200, i -> with("mq.ttl", "1000", job("k", i)));
        publish(record("k", "lasting"));
        fixture.passTime(Duration.ofSeconds(2));

        awaitCount(DeliveryState.EXPIRED, 200);
        assertThat(processAll()).containsExactly("lasting");
    }

    @Test
    void jobsPassAgainAfterASeek() {
        parkBusyKey();
        publish(100, i -> job("k", i));
        processAll();

        fixture.broker()
                .groups()
                .seek(new SeekRequest(GROUP, TOPIC, OptionalInt.empty(), StartPosition.EARLIEST, false))
                .join();

        assertKeysInOrder(processAll(), 100);
        assertThat(explain(0).state()).isEqualTo(DeliveryState.PARKED);
    }

    @Test
    void damagedJobIsPassedAndFollowsOnceItIsRestored() throws IOException {
        publishInBatches(BUSY, i -> record("hot", ""));
        publish(record("a", "<damaged>"));
        publish(record("b", "intact"));
        fixture.close();
        flipInPlace(TOPIC, "0", content -> content.indexOf("<damaged>"));
        fixture.start();
        settle(receive(1), Action.PARK);

        assertThat(processAll()).containsExactly("intact");
        flipInPlace(TOPIC, "0", content -> content.indexOf("damaged>") - 1);

        await().until(() -> {
            fixture.passNanoTime(Duration.ofSeconds(11));
            return processAll().equals(List.of("<damaged>"));
        });
    }

    @Test
    void fullMemoryPausesThePartitionAndIsReported() {
        parkBusyKey();
        publishInBatches(21_000, i -> job("k" + i / 3, i));

        await().until(() -> receive(1000).isEmpty());

        assertThat(statistics().pauses()).singleElement().asString().contains("a higher mq.queues.state-bytes-max");
    }
}
