package io.mq.core.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.Delivery;
import io.mq.core.delivery.FetchSession;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.error.Reason;
import io.mq.core.filter.Filter;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.search.Criteria;
import io.mq.core.search.Direction;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.core.search.Window;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests subscriptions, fetches, seeks and searches of evicted segments. */
@Tag("slow")
class ColdLogReadsTest extends ColdTopicFixture {

    private static final StartPosition AT_OFFSET_4 = new StartPosition.AtTime(second(8));

    @BeforeEach
    void evictTopic() throws IOException {
        evict(TOPIC);
    }

    private static SubscribeRequest request(String group, StartPosition start) {
        return new SubscribeRequest(TOPIC, group, "c", "test", OptionalInt.empty(), start);
    }

    private RecordingSubscriber subscribe(String group, StartPosition start) {
        RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
        broker().consumers().subscribe(request(group, start), subscriber);
        return subscriber;
    }

    private static void awaitOffsets(RecordingSubscriber subscriber, int partition, List<Long> offsets) {
        eventually(() -> assertThat(subscriber.deliveries().stream()
                        .filter(delivery -> delivery.partition() == partition)
                        .map(Delivery::offset))
                .containsExactlyElementsOf(offsets));
        assertThat(subscriber.end()).isNull();
    }

    private CompletableFuture<Fetched> fetch(long offset) {
        return broker().reader().fetch(TOPIC, 0, offset, 100, 1 << 20, Duration.ZERO);
    }

    private static Query query(int messagesMax, String cursor) {
        Criteria any = new Criteria(Optional.empty(), Map.of(), "", Filter.ALL);
        return new Query(TOPIC, Optional.empty(), any, messagesMax, 1, cursor);
    }

    private List<Instant> search(Window window, Direction direction) {
        List<Instant> times = new ArrayList<>();
        for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
            Findings page = broker().searches()
                    .search(query(100, cursor.get()), window, direction)
                    .join();
            page.hits().forEach(hit -> times.add(hit.appendTime()));
            cursor = page.cursor();
        }
        return times;
    }

    private static List<Instant> seconds(int from, int toExclusive) {
        return IntStream.range(from, toExclusive)
                .mapToObj(ColdTopicFixture::second)
                .toList();
    }

    @Test
    void blockedStoreDelaysOnlyTheReadsThatNeedIt() {
        blockStore();
        RecordingSubscriber member = subscribe("g", StartPosition.EARLIEST);
        CompletableFuture<Fetched> cold = fetch(0);
        for (int i = 0; i < 20; i++) {
            var _ = broker().searches().search(query(1, ""), Window.ALL, Direction.OLDEST);
            assertThat(broker().searches()
                            .tail(query(2, ""), 2, Duration.ZERO)
                            .join()
                            .hits())
                    .hasSize(2);
        }
        fixture.publish(TOPIC, 2, "new");
        awaitOffsets(member, 2, List.of(0L));
        assertThat(fetch(6).join().messages()).hasSize(1);
        assertThat(cold).isNotDone();

        repairStore();
        assertThat(cold.join().messages()).extracting(Fetched.Message::offset).startsWith(0L);
        awaitOffsets(member, 0, OFFSETS);
        awaitOffsets(member, 1, OFFSETS);
    }

    @Test
    void failingStoreFailsRequestsButNotStreams() {
        store.setReachable(false);
        RecordingSubscriber byTime = subscribe("", AT_OFFSET_4);
        RecordingSubscriber session = RecordingSubscriber.unlimited();
        broker().consumers()
                .openFetchSession(request("", StartPosition.EARLIEST), OptionalInt.empty(), session)
                .start(new FetchSession.PartitionFetch(0, 0, 0, List.of(), next -> {}));
        Stream.of(
                        fetch(0),
                        broker().reader().fetchBatches(TOPIC, 0, 0, 1 << 20, Duration.ZERO),
                        broker().reader().peek(TOPIC, 0, AT_OFFSET_4, 1, 1),
                        broker().groups().seek(new SeekRequest("g", TOPIC, OptionalInt.empty(), AT_OFFSET_4, false)),
                        broker().searches().search(query(1, ""), Window.ALL, Direction.OLDEST))
                .forEach(call -> assertFails(call, Reason.STORE_UNAVAILABLE));
        assertThat(broker().searches()
                        .tail(query(5, ""), 5, Duration.ZERO)
                        .join()
                        .unsearched())
                .isEqualTo(12);

        repairStore();
        awaitOffsets(session, 0, OFFSETS);
        awaitOffsets(byTime, 1, List.of(4L, 5L, 6L));
    }

    @Test
    void shutdownEndsTheWaitForADownload() {
        blockStore();
        CompletableFuture<Fetched> cold = fetch(0);
        broker().drain();
        assertFails(cold, Reason.SHUTTING_DOWN);
    }

    @Test
    void lookupsByTimeNeedOnlyOneSegmentAtATime() {
        SeekRequest seek =
                new SeekRequest("sought", TOPIC, OptionalInt.empty(), new StartPosition.AtTime(second(2)), false);
        assertThat(broker().groups().seek(seek).join().stream().map(sought -> sought.offset()))
                .containsExactly(1L, 1L, 0L);

        RecordingSubscriber member = subscribe("g", AT_OFFSET_4);
        awaitOffsets(member, 0, List.of(4L, 5L, 6L));
        awaitOffsets(member, 1, List.of(4L, 5L, 6L));
    }

    @Test
    void onlyExpiredMessagesAreSkipped() {
        TopicConfig ttl = TopicConfig.DEFAULTS.with(TopicSetting.TTL, Duration.ofSeconds(8));
        broker().topics().alter(TOPIC, 0, ttl).join();

        assertThat(fetch(0).join().messages())
                .extracting(Fetched.Message::offset)
                .startsWith(4L);
        awaitOffsets(subscribe("", StartPosition.EARLIEST), 1, List.of(4L, 5L, 6L));
    }

    @Test
    void searchWithASmallCacheReadsOneSegmentAfterAnother() {
        assertThat(search(Window.ALL, Direction.NEWEST)).containsExactlyInAnyOrderElementsOf(seconds(0, 14));

        Window window = new Window(Optional.of(second(2)), Optional.of(second(9)), Optional.empty(), Optional.empty());
        assertThat(search(window, Direction.OLDEST)).containsExactlyInAnyOrderElementsOf(seconds(2, 10));
    }

    @Test
    void searchWithALargeCacheMergesPartitionsByTime() throws IOException {
        fixture.set("mq.storage.tier-cache-bytes", "1MiB").restart();

        assertThat(broker().searches()
                        .tail(query(5, ""), 5, Duration.ZERO)
                        .join()
                        .hits())
                .extracting(Findings.Hit::appendTime)
                .isEqualTo(seconds(9, 14));
        assertThat(search(Window.ALL, Direction.OLDEST)).isEqualTo(seconds(0, 14));
    }
}
