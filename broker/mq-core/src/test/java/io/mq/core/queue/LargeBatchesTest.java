package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.Records;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscription;
import io.mq.core.filter.Filter;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.Expiry;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.search.Criteria;
import io.mq.core.search.Direction;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.core.search.Window;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leasing a few messages from a batch must not allocate an object per record, or read the whole batch each time. */
@Tag("slow")
class LargeBatchesTest extends QueueFixture {
    /**
     * The number of records in the test batch, which makes it just under 1 MiB. Allocating one object per record would
     * take 6 MB.
     */
    private static final int COUNT = 100_000;

    private static final int STEPS = 40;

    /**
     * The allocation limit for all steps together. Code that read the whole batch in each step would allocate 40 MiB
     * and fail the test.
     */
    private static final long ALLOCATED_BYTES_MAX = 24 << 20;

    private void publish(int partition, Compression compression, int count, IntFunction<Record> records) {
        BatchBuilder batch = new BatchBuilder(compression);
        IntStream.range(0, count).mapToObj(records).forEach(batch::add);
        fixture.broker()
                .batchPublisher()
                .publish(TOPIC, OptionalInt.of(partition), batch.build(), Optional.empty())
                .join();
    }

    private void publishNumbers(Compression compression) {
        publish(0, compression, COUNT, i -> record(Integer.toString(i)));
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    /** @param first a warm-up step that loads the batch and is not measured */
    private static long allocatedBy(Runnable first, Runnable work) {
        first.run();
        Map<Long, Long> before = allocated();
        work.run();
        return allocated().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }

    private static Map<Long, Long> allocated() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Map<Long, Long> bytes = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            bytes.put(id, threads.getThreadAllocatedBytes(id));
        }
        return bytes;
    }

    private List<Fetched.Message> fetch(long offset, int max) {
        return fixture.broker()
                .reader()
                .fetch(TOPIC, 0, offset, max, 1 << 20, Duration.ZERO)
                .join()
                .messages();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void fetchesReadTheBatchOnceAndFindEveryRecord(Compression compression) {
        publishNumbers(compression);

        assertThat(allocatedBy(
                        () -> fetch(0, 1),
                        () -> IntStream.range(0, STEPS)
                                .forEach(step -> assertThat(fetch(step * 2_000L, 10))
                                        .extracting(message -> text(message.record()))
                                        .isEqualTo(numbers(step * 2_000, step * 2_000 + 10)))))
                .isLessThan(ALLOCATED_BYTES_MAX);
        assertThat(fixture.fetch(TOPIC, 0, COUNT - 9_000)).isEqualTo(numbers(COUNT - 9_000, COUNT));
    }

    @ParameterizedTest
    @EnumSource(Direction.class)
    void pagesOfASearchShareOneReadOfTheBatch(Direction direction) {
        publishNumbers(Compression.ZSTD);
        List<String> found = new ArrayList<>();
        String[] cursor = {""};
        Runnable page = () -> {
            Criteria all = new Criteria(Optional.empty(), Map.of(), "", Filter.ALL);
            Findings findings = fixture.broker()
                    .searches()
                    .search(new Query(TOPIC, Optional.empty(), all, 10, 100, cursor[0]), Window.ALL, direction)
                    .join();
            findings.hits().forEach(hit -> found.add(text(hit.record())));
            cursor[0] = findings.cursor().orElseThrow();
        };
        page.run();

        assertThat(allocatedBy(page, () -> IntStream.range(2, STEPS).forEach(step -> page.run())))
                .isLessThan(ALLOCATED_BYTES_MAX);
        assertThat(found)
                .isEqualTo(IntStream.range(0, 10 * STEPS)
                        .mapToObj(i -> Integer.toString(direction == Direction.OLDEST ? i : COUNT - 1 - i))
                        .toList());
    }

    @Test
    void batchIsReadOnceForSubscriberWithLittleCredit() {
        publishNumbers(Compression.LZ4);
        RecordingSubscriber subscriber = new RecordingSubscriber(1);
        Subscription subscription = fixture.broker()
                .consumers()
                .subscribe(
                        new SubscribeRequest(TOPIC, "", "", "test", OptionalInt.empty(), StartPosition.EARLIEST),
                        subscriber);
        Runnable taken = () -> await().pollInterval(Duration.ofMillis(1)).until(() -> !subscriber.isReady());

        assertThat(allocatedBy(
                        taken,
                        () -> IntStream.range(0, STEPS).forEach(step -> {
                            subscriber.grant(10);
                            subscription.resume();
                            taken.run();
                        })))
                .isLessThan(ALLOCATED_BYTES_MAX);
        await().untilAsserted(() -> assertThat(subscriber.payloads()).isEqualTo(numbers(0, 10 * STEPS + 1)));
    }

    @Test
    void queueAlternatingBetweenPartitionsReadsEachBatchOnce() {
        int partitions = 6;
        fixture.broker().topics().delete(TOPIC).join();
        fixture.create(TOPIC, partitions);
        IntStream.range(0, partitions)
                .forEach(partition -> publish(partition, Compression.ZSTD, COUNT, i -> record(Integer.toString(i))));
        Map<Integer, Integer> next = new HashMap<>();
        Runnable work = () -> {
            List<LeasedMessage> messages = receive(10);
            assertThat(messages).hasSize(10);
            messages.forEach(leased -> assertThat(text(leased.message().record()))
                    .isEqualTo(Integer.toString(next.merge(leased.message().partition(), 1, Integer::sum) - 1)));
            settle(messages, Action.ACK);
        };

        assertThat(allocatedBy(
                        () -> {
                            while (next.size() < partitions) {
                                work.run();
                            }
                        },
                        () -> IntStream.range(0, STEPS).forEach(step -> work.run())))
                .isLessThan(ALLOCATED_BYTES_MAX);
        MemoryAccount cache = fixture.broker().memory().account(Share.BATCH_CACHE);
        assertThat(cache.used()).isPositive().isLessThanOrEqualTo(cache.limit());
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ZSTD"})
    void largeReadsWaitForMemoryWithoutBlockingSmallReads(Compression compression) throws IOException {
        fixture.set("mq.limits.message-bytes-max", "4MiB")
                .set("mq.journal.file-bytes", "16MiB")
                .restart();
        String payload = "x".repeat(3 << 20);
        publish(0, compression, 1, i -> record(payload));
        fixture.create("small", 1);
        fixture.publish("small", "passes");
        MemoryAccount largeReads = fixture.broker().memory().account(Share.LARGE_READS);
        largeReads.charge(largeReads.limit());

        var fetches = IntStream.range(0, 10)
                .mapToObj(i -> fixture.broker().reader().fetch(TOPIC, 0, 0, 1, 1, Duration.ZERO))
                .toList();
        try {
            await().until(() -> largeReads.waiting() == fetches.size());
            assertThat(fixture.fetch("small", 0, 0)).containsExactly("passes");
        } finally {
            largeReads.release(largeReads.limit());
        }

        fetches.forEach(fetch ->
                assertThat(text(fetch.join().messages().get(0).record())).isEqualTo(payload));
        await().until(() -> largeReads.used() == 0);
    }

    @Test
    void headersCountTowardsResponseSizeLimit() {
        List<Record.Header> headers = Collections.nCopies(1_000, new Record.Header("", ""));
        publish(0, Compression.NONE, 100, i -> new Record(Optional.empty(), Records.bytes(""), headers));

        assertThat(receive(100)).hasSize(3);
        assertThat(fetch(0, 100)).hasSize(7);
    }

    @Test
    void recordWithTooManyHeadersIsDeliveredWithOnlyItsLastHeaders() {
        Record.Header last = new Record.Header("last", "1");
        List<Record.Header> headers = new ArrayList<>(Collections.nCopies(149_999, new Record.Header("", "")));
        headers.add(last);
        Record crowded = new Record(Optional.of(Records.bytes("k")), Records.bytes("a"), headers);
        publish(0, Compression.ZSTD, 2, i -> i == 0 ? crowded : record("b"));

        List<LeasedMessage> received = receive(1);
        assertThat(texts(received)).containsExactly("a");
        Record delivered = received.get(0).message().record();
        assertThat(delivered.key()).isEqualTo(crowded.key());
        assertThat(delivered.headers().size()).isEqualTo(100_001);
        assertThat(delivered.headers().get(0)).isEqualTo(new Record.Header("mq.headers.omitted", "50000"));
        assertThat(delivered.headers().get(100_000)).isEqualTo(last);
        assertThat(texts(receive(1))).containsExactly("b");
        assertThat(fetch(0, 1)).extracting(message -> text(message.record())).containsExactly("a");

        settle(received, Action.REJECT);
        await().until(() -> fixture.broker().knowsTopics(List.of(TOPIC + ".dlq")));
        await().untilAsserted(
                        () -> assertThat(fixture.fetch(TOPIC + ".dlq", 0, 0)).containsExactly("a"));
    }

    @Test
    void batchFetchKeepsAllHeadersAndAppliesTtlDespiteHugeHeaderCount() {
        List<Record.Header> headers = Collections.nCopies(150_000, new Record.Header("", ""));
        Record crowded = new Record(Optional.empty(), Records.bytes("a"), headers);
        Duration ttl = Duration.ofSeconds(1);
        publish(0, Compression.ZSTD, 1, i -> Expiry.withTtl(crowded, ttl));
        publish(0, Compression.ZSTD, 2, i -> i == 0 ? Expiry.withTtl(record("b"), ttl) : crowded);

        fixture.passTime(ttl);

        RecordBatch left = RecordBatch.wrap(fixture.broker()
                .reader()
                .fetchBatches(TOPIC, 0, 0, 1 << 20, Duration.ZERO)
                .join()
                .batches());
        assertThat(left.baseOffset()).isEqualTo(2);
        assertThat(RecordCodec.decode(left.records().get(0)).headers().size()).isEqualTo(150_000);
    }
}
