package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.admin.Listing;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PriorityTest extends QueueFixture {
    private static final int BACKLOG = 5000;

    @BeforeEach
    void letSearchesTakeAnyTime() {
        fixture.freezeNanoTime();
    }

    private static Record at(int priority, Record record) {
        return record.with(List.of(new Header(Priority.HEADER, Integer.toString(priority))));
    }

    private List<LeasedMessage> byPriority(String selector, int max) {
        WorkRequest request = new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty())
                .withSelection(Selection.parse(selector, true, false));
        return queues().receive(request, max, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    private List<String> process(int max) {
        List<LeasedMessage> leased = byPriority("", max);
        settle(leased, Action.ACK);
        return texts(leased);
    }

    private List<String> processAll() {
        List<String> all = new ArrayList<>();
        for (List<String> some = process(700); !some.isEmpty(); some = process(700)) {
            all.addAll(some);
        }
        return all;
    }

    private void publishUrgentBehindBacklog() {
        publish(BACKLOG, i -> record("m" + i));
        publish(at(9, record("urgent")), record("last"));
    }

    @Test
    void urgentMessageComesFirstAndOnlyOnceAcrossRestarts() throws IOException {
        publishUrgentBehindBacklog();
        fixture.restart();

        assertThat(process(1)).containsExactly("urgent");
        fixture.restart();

        assertThat(statistics().count(DeliveryState.READY)).isEqualTo(BACKLOG + 1);
        assertThat(explain(BACKLOG).state()).isEqualTo(DeliveryState.DONE);
        assertThat(processAll()).hasSize(BACKLOG + 1).doesNotContain("urgent").endsWith("last");
        assertThat(statistics().count(DeliveryState.FILTERED)).isZero();
    }

    @Test
    void memoryDoesNotGrowWithTheBacklog() {
        IntStream.range(0, 20).forEach(batch -> publish(10_000, i -> record("")));
        publish(at(9, record("urgent")));

        assertThat(process(1)).containsExactly("urgent");
        assertThat(statistics().stateBytes()).isLessThan(300_000);
    }

    @Test
    void messageWithoutPriorityOvertakesALowPriorityBacklog() {
        publish(BACKLOG, i -> at(1, record("bulk")));
        publish(record("ordinary"));

        assertThat(process(1)).containsExactly("ordinary");
    }

    @Test
    void backlogInSeveralPartitionsIsDeliveredByPriorityAndThenByOffset() {
        fixture.broker().topics().alter(TOPIC, 3, TopicConfig.DEFAULTS).join();
        Random random = new Random(1);
        for (int batch = 0; batch < 180; batch++) {
            int partition = batch % 3;
            int bound = 1 + random.nextInt(10 - 2 * partition);
            BatchBuilder builder = new BatchBuilder(batch % 2 == 0 ? Compression.NONE : Compression.LZ4);
            for (int i = 0; i < 60; i++) {
                int priority = random.nextInt(bound);
                builder.add(at(priority, record("%d/%d/%05d".formatted(9 - priority, partition, batch * 60 + i))));
            }
            fixture.broker()
                    .batchPublisher()
                    .publish(TOPIC, OptionalInt.of(partition), builder.build(), Optional.empty())
                    .join();
        }

        List<String> all = processAll();

        assertThat(all).hasSize(180 * 60).isSortedAccordingTo(Comparator.comparingInt(text -> text.charAt(0)));
        assertThat(all.stream().filter(text -> text.contains("/1/"))).isSorted();
    }

    @Test
    void urgentMessageOvertakesOnlyOtherKeys() {
        publish(BACKLOG, i -> record("k" + i, "m" + i));
        publish(at(9, record("k4000", "after 4000")), at(8, record("new", "first")), at(9, record("new", "second")));

        assertThat(process(1)).containsExactly("first");
        assertThat(process(1)).containsExactly("second");
        assertThat(processAll()).containsSubsequence("m4000", "after 4000");
    }

    @Test
    void messageThatTwoSearchesFindIsDeliveredOnce() {
        Record ordinary = record("");
        IntStream.range(0, 10).forEach(batch -> publish(100_000, i -> ordinary));
        publish(at(9, record("k", "keyed")), at(9, record("keyless")));
        // Every search now seems to be slow, which starts a second one for the messages without keys.
        fixture.passNanoTimeOnEachReading(Duration.ofMillis(10));

        List<String> urgent = new ArrayList<>();
        while (urgent.size() < 2) {
            process(1).stream().filter(text -> !text.isEmpty()).forEach(urgent::add);
        }

        assertThat(urgent).containsExactlyInAnyOrder("keyless", "keyed");
        assertThat(process(10)).doesNotContain("keyless");
    }

    @Test
    void keysStayInOrderWhateverTheirPriorities() {
        Random random = new Random(2);
        publish(BACKLOG, i -> {
            int key = random.nextInt(2500);
            return at(random.nextInt(10), record("k" + key, "%d/%05d".formatted(key, i)));
        });

        List<String> all = processAll();

        assertThat(all).hasSize(BACKLOG);
        all.stream()
                .collect(Collectors.groupingBy(text -> text.substring(0, text.indexOf('/'))))
                .values()
                .forEach(ofKey -> assertThat(ofKey).isSorted().doesNotHaveDuplicates());
    }

    @Test
    void urgentMessagesBehindAParkedKeyDoNotStopOlderOnes() {
        publish(BACKLOG, i -> record("m" + i));
        publish(Intake.EARLY_MAX + 1000, i -> at(9, record("hot", "urgent")));
        settle(byPriority("", 1), Action.PARK);

        assertThat(processAll()).hasSize(BACKLOG);
    }

    @Test
    void selectorFindsItsUrgentMessageAmongOthers() {
        publish(BACKLOG, i -> record("m" + i));
        publish(3000, i -> at(9, record("unwanted")));
        publish(at(7, record("wanted")));

        assertThat(texts(byPriority("jms:JMSPriority < 9", 1))).containsExactly("wanted");
    }

    @Test
    void listingShowsEachWaitingMessageOnceInOffsetOrder() {
        publish(2500, i -> record("m" + i));
        publish(at(9, record("done")), at(9, record("waiting")), record("last"));
        process(1);

        List<String> listed = new ArrayList<>();
        String token = "";
        do {
            Listing page = queues().operations()
                    .list(TOPIC, GROUP, new Listing.Request(DeliveryState.READY, "", 700, token))
                    .join();
            page.messages().forEach(each -> listed.add(text(each.message().record())));
            token = page.nextToken();
        } while (!token.isEmpty());

        assertThat(listed).hasSize(2502).endsWith("m2499", "waiting", "last");
    }

    @Test
    void seekDeliversAnUrgentMessageFirstAgain() {
        publishUrgentBehindBacklog();
        process(1);

        fixture.broker()
                .groups()
                .seek(new SeekRequest(GROUP, TOPIC, OptionalInt.empty(), StartPosition.EARLIEST, false))
                .join();

        assertThat(processAll()).hasSize(BACKLOG + 2).startsWith("urgent", "m0");
    }
}
