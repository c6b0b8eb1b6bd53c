package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.Records;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.delivery.PartitionSlice;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how log consumers skip filtered and expired messages. Each payload begins with the message's offset. */
@Tag("slow")
class FilteredReadingTest {

    private static final Header WANTED = new Header("wanted", "true");
    private static final Header OTHER = new Header("wanted", "false");
    private static final Header BRIEF = new Header(Expiry.HEADER, "1000");

    private BrokerFixture fixture;
    private long end;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture = new BrokerFixture(directory.resolve("data"));
        fixture.start();
        fixture.create("t", 1);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private void publish(Compression compression, List<Header> oneForEachMessage) {
        BatchBuilder batch = new BatchBuilder(compression);
        oneForEachMessage.forEach(header -> batch.add(Records.record("k", end++ + " ".repeat(500), header)));
        fixture.broker()
                .batchPublisher()
                .publish("t", OptionalInt.of(0), batch.build(), Optional.empty(), Due.NOW)
                .join();
    }

    private void publish(Header... headers) {
        publish(Compression.NONE, List.of(headers));
    }

    private void publishStretch(Header header) {
        for (int i = 0; i < 10; i++) {
            publish(Compression.NONE, Collections.nCopies(200, header));
        }
    }

    private void filter(String group, String text) {
        fixture.broker()
                .groups()
                .configurer()
                .alter(group, new GroupChange().filter(text).build())
                .join();
    }

    private void topicTtl(Duration ttl) {
        fixture.broker()
                .topics()
                .alter("t", 0, TopicConfig.DEFAULTS.with(TopicSetting.TTL, ttl))
                .join();
    }

    /**
     * A subscriber that parses the delivered batches as a client does. If a batch is invalid, an assertion fails and
     * ends the subscription.
     */
    private static final class BatchReader implements Subscriber {
        final List<Long> offsets = new CopyOnWriteArrayList<>();
        final int credit;
        volatile BrokerException failure;
        long expected;

        BatchReader(int credit) {
            this.credit = credit;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public int readBytesMax() {
            return 20_000;
        }

        @Override
        public PartitionSlice.Taken take(PartitionSlice offered) {
            PartitionSlice slice = offered.upTo(credit);
            List<Long> sent = offsetsIn(slice.bytes());
            assertThat(slice.fromOffset()).isEqualTo(expected);
            assertThat(sent).hasSize(slice.records()).hasSize(slice.whole().messages());
            expected = sent.getLast() + 1;
            offsets.addAll(sent);
            return slice.whole();
        }

        @Override
        public void end(BrokerException reason) {
            failure = reason;
        }

        void awaitOffsets(List<Long> wanted) {
            await().untilAsserted(
                            () -> assertThat(offsets).as("ended by %s", failure).isEqualTo(wanted));
        }
    }

    private static List<Long> offsetsIn(ByteBuffer bytes) {
        List<Long> offsets = new ArrayList<>();
        for (int at = 0; at < bytes.limit(); at += RecordBatch.frameSize(bytes, at)) {
            RecordBatch batch = RecordBatch.wrap(bytes.slice(at, RecordBatch.frameSize(bytes, at)));
            assertThat(batch.damage()).isEmpty();
            long offset = batch.baseOffset();
            for (ByteBuffer record : batch.records()) {
                assertThat(StandardCharsets.UTF_8
                                .decode(RecordCodec.payload(record))
                                .toString())
                        .startsWith(offset + " ");
                offsets.add(offset++);
            }
        }
        return offsets;
    }

    private BatchReader consume(String group, int credit) {
        BatchReader reader = new BatchReader(credit);
        fixture.join(group, "", "t", reader);
        return reader;
    }

    private void assertSubscriberGets(String group, List<Long> offsets) {
        RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
        fixture.join(group, "", "t", subscriber);
        await().untilAsserted(() -> assertThat(subscriber.offsets()).isEqualTo(offsets));
    }

    private CompletableFuture<List<Long>> fetch(Duration wait) {
        return fixture.broker()
                .reader()
                .fetch("t", 0, 0, 1, 1, wait)
                .thenApply(fetched ->
                        fetched.messages().stream().map(Fetched.Message::offset).toList());
    }

    @Test
    void groupReceivesOnlyMatchingMessagesForAnyBatchingAndCredit() {
        Random random = new Random(1);
        publishStretch(OTHER);
        List<Long> wanted = new ArrayList<>();
        for (int batch = 0; batch < 60; batch++) {
            int tenths = random.nextInt(11);
            List<Header> headers = random.ints(1 + random.nextInt(120), 0, 10)
                    .mapToObj(n -> n < tenths ? WANTED : OTHER)
                    .toList();
            IntStream.range(0, headers.size())
                    .filter(i -> headers.get(i).equals(WANTED))
                    .forEach(i -> wanted.add(end + i));
            publish(List.of(Compression.values()).get(batch % Compression.values().length), headers);
        }
        for (int credit : new int[] {1, 7, 100_000}) {
            filter("g" + credit, "wanted");
            consume("g" + credit, credit).awaitOffsets(wanted);
        }
        filter("s", "wanted");
        assertSubscriberGets("s", wanted);
    }

    @Test
    void filterChangeAppliesToConnectedConsumer() {
        BatchReader reader = consume("g", 100);
        publish(OTHER);
        reader.awaitOffsets(List.of(0L));
        filter("g", "wanted");
        publish(OTHER, WANTED, OTHER);
        reader.awaitOffsets(List.of(0L, 2L));
        filter("g", "");
        publish(OTHER);
        reader.awaitOffsets(List.of(0L, 2L, 4L));
    }

    @Test
    void ttlChangeAppliesToConnectedConsumer() {
        RecordingSubscriber subscriber = new RecordingSubscriber(1);
        Subscription subscription = fixture.join("g", "", "t", subscriber);
        publishStretch(OTHER);
        await().until(() -> subscriber.offsets().size() == 1);
        topicTtl(Duration.ofSeconds(1));
        fixture.passTime(Duration.ofMillis(1));
        publish(OTHER);
        fixture.passTime(Duration.ofMillis(999));
        subscriber.grant(9);
        subscription.resume();

        await().untilAsserted(() -> assertThat(subscriber.offsets()).containsExactly(0L, 2000L));
        consume("", 100).awaitOffsets(List.of(2000L));
        assertThat(fetch(Duration.ZERO).join()).containsExactly(2000L);
        assertThat(offsetsIn(fixture.broker()
                        .reader()
                        .fetchBatches("t", 0, 0, 1000, Duration.ZERO)
                        .join()
                        .batches()))
                .containsExactly(2000L);
    }

    private List<Long> fetchBatches(long offset) {
        return offsetsIn(fixture.broker()
                .reader()
                .fetchBatches("t", 0, offset, 1 << 20, Duration.ZERO)
                .join()
                .batches());
    }

    @ParameterizedTest
    @EnumSource
    void expiredMessageIsNotDeliveredHoweverItWasBatched(Compression compression) throws IOException {
        publish(compression, List.of(BRIEF));
        publish(compression, List.of(BRIEF, OTHER, BRIEF));
        publish(compression, List.of(OTHER, OTHER));
        publish(compression, Collections.nCopies(400, BRIEF));
        consume("", 1000).awaitOffsets(LongStream.range(0, end).boxed().toList());
        fixture.passTime(Duration.ofSeconds(1));
        publish(compression, List.of(BRIEF, BRIEF));
        List<Long> alive = List.of(2L, 4L, 5L, 406L, 407L);

        // Check before and after a restart. The log keeps an in-memory set of the offsets that have no TTL, and a
        // restart clears that set. Expired messages must be skipped either way.
        for (int start = 0; start < 2; start++) {
            assertSubscriberGets("", alive);
            consume("", 1).awaitOffsets(alive);
            assertThat(fetchBatches(0)).isNotEmpty().isSubsetOf(alive);
            assertThat(fetchBatches(6)).containsExactly(406L, 407L);
            fixture.restart();
        }
    }

    @Test
    void messagePastItsAbsoluteExpiryIsNotDelivered() {
        publish(
                Compression.NONE,
                List.of(new Header("mq.expires", "1000000000000"), new Header("mq.expires", "99999999999999")));

        consume("", 100).awaitOffsets(List.of(1L));
        assertThat(fetchBatches(0)).containsExactly(1L);
    }

    @Test
    void scheduledMessagesExpireAfterBeingMergedIntoOneBatch() {
        for (int i = 0; i < 2; i++) {
            RecordBatch batch = RecordBatch.of(List.of(Records.record("k", end++ + " ", BRIEF)));
            fixture.broker()
                    .batchPublisher()
                    .publish("t", OptionalInt.of(0), batch, Optional.empty(), new Due.After(Duration.ofSeconds(1)))
                    .join();
        }
        fixture.passTime(Duration.ofSeconds(1));
        await().until(() -> fetchBatches(0).size() == 2);

        fixture.passTime(Duration.ofSeconds(1));

        assertThat(fetchBatches(0)).isEmpty();
    }

    /**
     * The broker should not parse a batch whose producer has declared that it contains no TTLs. To observe this, the
     * test makes a false declaration. The expired record is delivered only if the broker does not parse the batch.
     */
    @Test
    void batchDeclaredWithoutTtlIsNotScannedForExpiry() {
        RecordBatch batch = RecordBatch.of(List.of(Records.record("k", "0 ", BRIEF)));
        int leaderEpochAt = 34;
        batch.bytes().put(leaderEpochAt, "NTTL".getBytes(StandardCharsets.US_ASCII));
        fixture.broker()
                .batchPublisher()
                .publish("t", OptionalInt.of(0), batch, Optional.empty(), Due.NOW)
                .join();
        fixture.passTime(Duration.ofSeconds(1));

        consume("", 100).awaitOffsets(List.of(0L));
        assertThat(fetchBatches(0)).containsExactly(0L);
    }

    @Test
    void longPollSkipsExpiredMessagesAndWaitsForNewOnes() {
        publishStretch(BRIEF);
        fixture.passTime(Duration.ofSeconds(1));
        CompletableFuture<List<Long>> waiting = fetch(Duration.ofSeconds(30));
        assertThat(fetch(Duration.ZERO).join()).isEmpty();
        publish(OTHER);
        assertThat(waiting.join()).containsExactly(2000L);
        assertThat(fixture.broker()
                        .reader()
                        .peek("t", 0, StartPosition.EARLIEST, 9, 9999)
                        .join()
                        .messages())
                .hasSize(1);
    }
}
