package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static io.mq.core.error.ExpectedErrors.reason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.queue.admin.Listing;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelectionTest extends QueueFixture {

    private volatile Runnable onJournalWrite = () -> {};
    private final List<Puller> served = new CopyOnWriteArrayList<>();

    /** A stream with priority order and key affinity, which has credit only while it pulls. */
    private final class Puller implements Worker {
        final Membership membership;
        final AtomicInteger credit = new AtomicInteger();
        private final List<LeasedBatch> batches = new CopyOnWriteArrayList<>();

        Puller(String selector) {
            membership = queues().join(request(selector, true), OptionalInt.of(Integer.MAX_VALUE), this)
                    .join();
        }

        List<LeasedMessage> pull(int max) {
            CompletableFuture<Void> drained = new CompletableFuture<>();
            batches.clear();
            credit.set(max);
            membership.drain(() -> {
                credit.set(0);
                drained.complete(null);
            });
            drained.orTimeout(1, TimeUnit.MINUTES).join();
            return batches.stream()
                    .flatMap(batch -> batch.open().join().stream())
                    .toList();
        }

        @Override
        public int availableCredit() {
            return credit.get();
        }

        @Override
        public void take(LeasedBatch batch) {
            credit.addAndGet(-batch.count());
            batches.add(batch);
            served.add(this);
        }

        @Override
        public void end(BrokerException reason) {}
    }

    private static WorkRequest request(String selector, boolean isSession) {
        return new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty())
                .withSelection(Selection.parse("jms:" + selector, isSession, isSession));
    }

    private List<LeasedMessage> select(String selector) {
        return queues().receive(request(selector, false), 1000, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    private static Record with(String text, String header, Object value) {
        return record(text).with(List.of(new Header(header, value.toString())));
    }

    private void nackNewestFirst(List<LeasedMessage> messages) {
        List<Settlement> nacks = new ArrayList<>();
        messages.forEach(
                each -> nacks.add(0, new Settlement(each.token(), Action.NACK, Optional.of(Duration.ZERO), "")));
        queues().settle(TOPIC, GROUP, nacks).join();
    }

    private List<String> browse(String selector, int pageSize) {
        List<String> texts = new ArrayList<>();
        String token = "";
        do {
            Listing page = queues().operations()
                    .list(
                            TOPIC,
                            GROUP,
                            new Listing.Request(DeliveryState.READY, "", pageSize, token).withSelector(selector))
                    .join();
            page.messages().forEach(listed -> texts.add(text(listed.message().record())));
            token = page.nextToken();
        } while (!token.isEmpty());
        return texts;
    }

    private void restartWithSlowJournal() throws IOException {
        BrokerListener listener = new BrokerListener() {
            @Override
            public void groupCommitSynced(int commands, int bytes, long placedBytes, long forceNanos) {
                onJournalWrite.run();
            }
        };
        fixture.withListener(listener).restart();
    }

    /** Each journal write advances the clock, but only during a pull. Later writes would race with the assertions. */
    private void passTimeWhilePulling(Puller puller, Duration perWrite) {
        onJournalWrite = () -> fixture.passTime(puller.credit.get() > 0 ? perWrite : Duration.ZERO);
        fixture.passTime(perWrite);
    }

    @Test
    void unwantedMessagesStayForOtherConsumers() {
        Puller blue = new Puller("color = 'blue'");
        publish(with("r", "color", "red"), with("b", "color", "blue"), record("plain"));

        assertThat(texts(blue.pull(10))).containsExactly("b");
        assertThat(explain(0).text()).contains("no connected consumer's selector matches");
        assertThat(texts(receive(10))).containsExactly("r", "plain");
    }

    @Test
    void longSearchDoesNotDelayOtherSelectors() {
        publish(5000, i -> with("m" + i, "n", i));
        assertThat(select("n < 0")).isEmpty();
        Puller far = new Puller("n = 4999 OR a = '" + "x".repeat(4000) + "'");
        Puller near = new Puller("n = 0");

        near.credit.set(1);
        far.pull(1);

        await().untilAsserted(() -> assertThat(served).containsExactly(near, far));
    }

    @Test
    void listingDoesNotUseTheDeliveryThreads() throws IOException {
        fixture.set("mq.delivery.threads", "1").restart();
        select("n < 0");
        publish(with("m", "n", 1));
        CompletableFuture<Void> listed = new CompletableFuture<Void>().orTimeout(1, TimeUnit.MINUTES);
        var fetchOnTheOnlyThread = fixture.broker().reader().fetch(TOPIC, 0, 0, 1, 1000, Duration.ZERO, bytes -> {
            listed.join();
            return true;
        });

        assertThat(browse("n = 1", 10)).containsExactly("m");

        listed.complete(null);
        fetchOnTheOnlyThread.join();
    }

    @Test
    void replyIsFoundBehindThousandsOfOthers() {
        publish(5000, i -> with("m" + i, "JMSCorrelationID", i));

        assertThat(texts(select("JMSCorrelationID = '4999'"))).containsExactly("m4999");
        assertThat(select("JMSCorrelationID = 'none'")).isEmpty();
        assertThat(texts(select("JMSCorrelationID = '2500'"))).containsExactly("m2500");
    }

    @Test
    @Tag("slow")
    void selectorThatMatchesNothingPausesThePartitionUntilOthersConsume() {
        for (int i = 0; i < Intake.UNWANTED_MAX / 5000; i++) {
            publish(5000, each -> record("unwanted"));
        }
        publish(with("wanted", "n", 1));
        Puller puller = new Puller("n = 1");

        assertThat(puller.pull(1)).isEmpty();
        assertThat(statistics().pauses()).singleElement().asString().contains("matches none of the 100000");

        settle(receive(1), Action.ACK);
        assertThat(texts(puller.pull(1))).containsExactly("wanted");
        assertThat(statistics().pauses()).isEmpty();
    }

    @Test
    void longSelectorOfAListingNeedsMemoryUntilTheResponse() {
        String selector = "a IN (" + "'x',".repeat(60_000) + "'y')";
        Listing.Request request = new Listing.Request(DeliveryState.READY, "", 1, "").withSelector(selector);
        Runnable list = () -> queues().operations().list(TOPIC, GROUP, request).join();
        List<Puller> pullers = new ArrayList<>();
        assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> pullers.add(new Puller(selector))))
                .hasMessageContaining("selectors of consumers");

        assertThatThrownBy(list::run).hasMessageContaining("selectors of consumers");

        pullers.get(0).membership.leave(Membership.LeaveReason.FINISHED);
        await().until(() -> queues().dispatchers().count() < pullers.size());
        list.run();
        list.run();
        assertThat(select(selector)).isEmpty();
    }

    @Test
    void selectorsAreRefusedBeyondTheirMemoryAndReleaseIt() {
        String large = ("a LIKE '" + "x".repeat(250) + "' OR ").repeat(15) + "b";
        List<Puller> pullers = new ArrayList<>();

        assertThatThrownBy(() -> IntStream.range(0, 2000).forEach(i -> pullers.add(new Puller(large))))
                .hasMessageContaining("selectors of consumers");

        pullers.forEach(puller -> puller.membership.leave(Membership.LeaveReason.FINISHED));
        await().until(() -> queues().dispatchers().count() == 0);
        assertThat(select(large)).isEmpty();
    }

    @Test
    void selectorIsTestedAgainAfterFailedAttempt() {
        Puller retries = new Puller("JMSXDeliveryCount > 1");
        publish(record("a"));
        List<LeasedMessage> first = receive(1);
        publish(record("b"));
        assertThat(retries.pull(1)).isEmpty();

        nackNewestFirst(first);

        assertThat(texts(retries.pull(5))).containsExactly("a");
    }

    @Test
    void selectorSeesMessagesAgainAfterSeek() {
        Puller puller = new Puller("n = 1");
        publish(with("a", "n", 1), record("b"));
        settle(puller.pull(5), Action.ACK);
        assertThat(puller.pull(5)).isEmpty();

        fixture.broker()
                .groups()
                .seek(new SeekRequest(GROUP, TOPIC, OptionalInt.empty(), StartPosition.EARLIEST, false))
                .join();

        assertThat(texts(puller.pull(5))).containsExactly("a");
    }

    @Test
    void strictGroupFilterAndChosenLeasesSurviveRestart() throws IOException {
        configure("jms:n > 0", 5, RetryPolicy.AfterLastAttempt.DEAD_LETTER);
        publish(with("a", "n", 1), with("b", "n", 2));
        assertThat(texts(select("n = 2"))).containsExactly("b");

        fixture.restart();
        publish(record("k", "string", new Header("n", "1"), new Header("mq.types", "")));

        assertThat(texts(receive(5))).containsExactly("a");
    }

    @Test
    void selectorSeesEditedMessage() {
        Puller puller = new Puller("JMSCorrelationID = 'new'");
        publish(with("a", "JMSCorrelationID", "old"));
        settle(receive(1), Action.RELEASE);
        assertThat(puller.pull(1)).isEmpty();
        settle(receive(1), Action.PARK);

        MessagePlace place = new MessagePlace(0, 0);
        queues().operations()
                .edit(TOPIC, GROUP, place, Optional.empty(), List.of(new Header("JMSCorrelationID", "new")), Set.of())
                .join();
        queues().operations().free(TOPIC, GROUP, List.of(place)).join();

        assertThat(texts(puller.pull(1))).containsExactly("a");
    }

    @Test
    void higherPriorityGoesFirstExceptWithinKey() {
        Puller puller = new Puller("");
        publish(
                with("low", "mq.priority", 0),
                record("k", "k1"),
                record("usual"),
                record("k", "k2", new Header("mq.priority", "9")),
                with("high", "mq.priority", 7));
        assertThat(texts(puller.pull(1))).containsExactly("high");
        publish(with("late", "mq.priority", 5));

        assertThat(texts(puller.pull(10))).containsExactly("late", "k1", "k2", "usual", "low");
    }

    @Test
    void keyStaysWithItsConsumerUntilItLeaves() {
        Puller owner = new Puller("");
        Puller other = new Puller("");
        publish(record("k", "1"), record("k", "2"));
        List<LeasedMessage> held = new ArrayList<>(owner.pull(1));
        assertThat(other.pull(5)).isEmpty();
        held.addAll(owner.pull(1));
        publish(record("k", "3"));
        held.addAll(owner.pull(1));
        assertThat(texts(held)).containsExactly("1", "2", "3");

        settle(held, Action.ACK);
        publish(record("k", "4"));
        assertThat(other.pull(5)).isEmpty();

        owner.membership.leave(Membership.LeaveReason.FINISHED);
        assertThat(texts(other.pull(5))).containsExactly("4");
    }

    @Test
    void redeliveryKeepsTheOriginalOrder() {
        Puller puller = new Puller("");
        publish(record("k", "1"), record("2"), record("k", "3"), record("j", "4"), record("k", "5"), record("6"));
        List<LeasedMessage> first = puller.pull(5);

        settle(first.subList(3, 5), Action.RELEASE);
        nackNewestFirst(first.subList(0, 3));

        List<LeasedMessage> again = puller.pull(10);
        assertThat(texts(again)).containsExactly("1", "2", "3", "4", "5", "6");
        assertThat(again).extracting(LeasedMessage::attempt).containsExactly(2, 2, 2, 1, 1, 1);
    }

    @Test
    void sessionGetsAllMessagesOfCrashedConsumerWithoutSettling() {
        publish(8, i -> record("m" + i));
        assertThat(receive(8)).hasSize(8);
        fixture.passTime(Duration.ofMinutes(1));
        Puller puller = new Puller("");

        for (int i = 0; i < 8; i++) {
            assertThat(texts(puller.pull(1))).containsExactly("m" + i);
        }
    }

    @Test
    void crashesDeadLetterOnlyThePoisonMessageAndNotThosePrefetchedWithIt() {
        publish(40, i -> record("m" + i));
        for (int crash = 0; crash < 5; crash++) {
            assertThat(texts(new Puller("").pull(100))).startsWith("m0");
            fixture.passTime(Duration.ofMinutes(1));
            awaitCount(DeliveryState.LEASED, 0);
        }

        awaitCount(DeliveryState.DEAD, 1);
    }

    @Test
    void absoluteExpiryAppliesEvenIfItIsNotAfterTheAppend() {
        publish(record("clock"));
        long now = receive(1).get(0).message().appendTime().toEpochMilli();
        publish(
                with("past", "mq.expires", now - 5),
                with("now", "mq.expires", now),
                with("soon", "mq.expires", now + 1000),
                with("never", "mq.expires", 0));
        assertThat(browse("", 10)).containsExactly("soon", "never");

        fixture.passTime(Duration.ofSeconds(1));

        assertThat(texts(new Puller("").pull(1))).containsExactly("never");
        awaitCount(DeliveryState.EXPIRED, 3);
    }

    @Test
    void browsingListsReadyBlockedAndUnreadMessages() {
        publish(record("k", "leased"), record("k", "blocked"));
        publish(3000, i -> with("m" + i, "n", i));
        assertThat(texts(receive(1))).containsExactly("leased");

        assertThat(browse("n IS NULL OR n IN (5, 2998, 2999)", 3)).containsExactly("blocked", "m5", "m2998", "m2999");
        assertThat(browse("", 700)).hasSize(3001).doesNotHaveDuplicates();
    }

    @Test
    void competingConsumersCompleteEachMessageOnceAndEachKeyInOrder() {
        List<Puller> pullers =
                Stream.of("n = 0", "n = 0", "n > 0", "").map(Puller::new).toList();
        publish(
                1500,
                i -> record("k" + i % 37, "" + i, new Header("n", "" + i % 7), new Header("mq.priority", "" + i % 10)));
        List<Integer> done = new CopyOnWriteArrayList<>();

        pullers.stream()
                .map(puller -> CompletableFuture.runAsync(
                        () -> {
                            for (int round = 0; done.size() < 1500; round++) {
                                List<LeasedMessage> held = new ArrayList<>(puller.pull(30));
                                held.addAll(puller.pull(30));
                                boolean commits = round % 4 > 0;
                                if (commits) {
                                    done.addAll(texts(held).stream()
                                            .map(Integer::valueOf)
                                            .toList());
                                }
                                settle(held, commits ? Action.ACK : Action.RELEASE);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(done).hasSize(1500).doesNotHaveDuplicates();
        assertThat(done.stream().collect(Collectors.groupingBy(i -> i % 37)).values())
                .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
    }

    @Test
    void redriveDoesNotStarveAConsumerWithALongBacklog() throws IOException {
        restartWithSlowJournal();
        publish(300, i -> record("parked"));
        settle(receive(300), Action.PARK);
        publish(6000, i -> record("unwanted"));
        Puller puller = new Puller("n = 1");
        assertThat(puller.pull(1)).isEmpty();
        publish(with("wanted", "n", 1));

        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), 1))
                .join();
        passTimeWhilePulling(puller, Duration.ofSeconds(1));

        assertThat(texts(puller.pull(1))).containsExactly("wanted");
        assertThat(statistics().count(DeliveryState.PARKED)).isPositive();
    }

    @Test
    void selectorSeesEveryMessageOfALargeReturn() {
        publish(1500, i -> with("m" + i, "n", i));
        List<LeasedMessage> held = new ArrayList<>();
        while (held.size() < 1500) {
            held.addAll(receive(1000));
        }
        settle(held.subList(0, 1), Action.RELEASE);
        Puller puller = new Puller("JMSXDeliveryCount = 2 AND (n = 1 OR n = 1499)");
        assertThat(puller.pull(5)).isEmpty();

        nackNewestFirst(held.subList(1, 750));
        nackNewestFirst(held.subList(750, 1500));

        assertThat(texts(puller.pull(5))).containsExactly("m1", "m1499");
    }

    @Test
    void messageThatNoLongerMatchesIsNotRedelivered() {
        Puller puller = new Puller("JMSXDeliveryCount = 1");
        publish(record("a"), record("b"), record("c"));
        settle(puller.pull(1), Action.ACK);
        nackNewestFirst(puller.pull(1));

        assertThat(texts(puller.pull(5))).containsExactly("c");
    }

    @Test
    void drainEndsWhileUnwantedMessagesKeepExpiring() throws IOException {
        restartWithSlowJournal();
        publish(500, i -> with("unwanted", "mq.ttl", i + 1));
        Puller puller = new Puller("n = 1");
        assertThat(puller.pull(1)).isEmpty();

        passTimeWhilePulling(puller, Duration.ofMillis(1));

        assertThat(puller.pull(1)).isEmpty();
        assertThat(statistics().count(DeliveryState.READY)).isPositive();
    }

    @Test
    void expiryHeaderInAnotherUnitIsRefusedOutsideABatch() {
        PublishRequest request = new PublishRequest(
                TOPIC, OptionalInt.empty(), with("seconds", "mq.expires", 1_900_000_000), false, Optional.empty());

        assertThatThrownBy(() -> fixture.broker().publisher().publish(request).join())
                .hasMessageContaining("mq.expires in milliseconds since 1970");
    }

    @Test
    void expiryHeaderInAnotherUnitDropsNothing() {
        publish(with("duration", "mq.expires", 3600), with("seconds", "mq.expires", 1_900_000_000));

        assertThat(texts(receive(5))).containsExactly("duration", "seconds");
    }

    @Test
    void selectorsAndPrioritiesWorkOnEncryptedMessages(@TempDir Path directory) throws IOException {
        fixture.close();
        fixture = new BrokerFixture(directory).set("mq.encryption.master-key", "00".repeat(32));
        fixture.start();
        await().ignoreExceptionsMatching(reason(Reason.NOT_LEADER)).untilAsserted(() -> fixture.create(TOPIC, 1));
        publish(with("high", "mq.priority", 7), record("usual"), with("highest", "mq.priority", 9));
        fixture.restart();
        Puller puller = new Puller("JMSPriority > 4");

        assertThat(browse("jms:JMSPriority > 4", 10)).containsExactly("high", "highest");
        assertThat(texts(puller.pull(5))).containsExactly("highest", "high");
    }

    @Test
    void repairedMessageIsTestedAgain() throws IOException {
        publish(with("wanted", "color", "red"));
        publish(with("<other>", "color", "blue"));
        settle(receive(2), Action.RELEASE);
        fixture.close();
        flipInPlace(TOPIC, "0", content -> content.indexOf("<other") + 6);
        fixture.start();
        Puller red = new Puller("color = 'red'");
        assertThat(texts(red.pull(1))).containsExactly("wanted");

        flipInPlace(TOPIC, "0", content -> content.indexOf("<other") + 6);
        SegmentLog log = queues().state()
                .log(queues().state().requireTopic(TOPIC).partition(0))
                .orElseThrow();
        await().until(() -> log.damage().repairs() > 0);

        assertThat(texts(red.pull(1))).isEmpty();
    }
}
