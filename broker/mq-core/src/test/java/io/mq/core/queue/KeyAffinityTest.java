package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.BrokerException;
import io.mq.core.queue.lease.KeyOwners;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyAffinityTest extends QueueFixture {

    private final AtomicInteger delivered = new AtomicInteger();

    private final class Consumer implements Worker {
        private volatile int credit;
        private final List<LeasedBatch> batches = new CopyOnWriteArrayList<>();

        Consumer() {
            this("", 100);
        }

        Consumer(String selector, int credit) {
            this.credit = credit;
            WorkRequest request = new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty())
                    .withSelection(Selection.parse(selector, true, true));
            Membership membership = queues().join(request, OptionalInt.of(Integer.MAX_VALUE), this)
                    .join();
            CompletableFuture<Void> added = new CompletableFuture<>();
            membership.drain(() -> added.complete(null));
            added.join();
        }

        List<String> ackAll() {
            List<String> texts = new ArrayList<>();
            while (!batches.isEmpty()) {
                List<LeasedMessage> messages = batches.remove(0).open().join();
                texts.addAll(texts(messages));
                settle(messages, Action.ACK);
            }
            return texts;
        }

        @Override
        public int availableCredit() {
            return credit;
        }

        @Override
        public void take(LeasedBatch batch) {
            batches.add(batch);
            delivered.addAndGet(batch.count());
        }

        @Override
        public void end(BrokerException reason) {}
    }

    /** Publishes messages whose text is their key, and waits until they are leased. An empty text has no key. */
    private void deliver(int count, IntFunction<String> keys) {
        delivered.set(0);
        publish(count, i -> keys.apply(i).isEmpty() ? record("") : record(keys.apply(i), keys.apply(i)));
        await().pollInterval(Duration.ofMillis(5)).until(() -> delivered.get() == count);
    }

    @Test
    void keysThatArriveTogetherAreDividedEvenly() {
        List<Consumer> consumers = Stream.generate(Consumer::new).limit(4).toList();

        deliver(400, i -> "k" + i % 20);

        assertThat(consumers.stream().map(each -> each.ackAll().size())).containsOnly(100);
    }

    @Test
    void consumersTakeTurnsAtNewKeysDespiteMessagesWithoutKeys() {
        List<Consumer> consumers = List.of(new Consumer(), new Consumer());

        for (String key : List.of("a", "", "b", "", "c", "", "d")) {
            deliver(1, i -> key);
        }

        assertThat(consumers.stream().map(each -> String.join("", each.ackAll())))
                .containsExactlyInAnyOrder("ac", "bd");
    }

    @Test
    void consumerWithoutCreditNeitherKeepsKeysFromOthersNorChangesTheirOrder() {
        Consumer stopped = new Consumer("", 0);
        Consumer active = new Consumer();

        deliver(40, i -> "k" + i % 20);

        assertThat(active.ackAll())
                .isEqualTo(IntStream.range(0, 40).mapToObj(i -> "k" + i % 20).toList());
        assertThat(stopped.ackAll()).isEmpty();
    }

    @Test
    void keyThatWasOnlyPrefetchedHasNoOwner() {
        Consumer first = new Consumer();
        deliver(1, i -> "used");
        first.ackAll();
        deliver(2, List.of("used", "prefetched")::get);
        first.credit = 0;
        Consumer second = new Consumer();

        settle(first.batches.get(0).open().join(), Action.RELEASE);

        await().until(() -> !second.batches.isEmpty());
        assertThat(second.ackAll()).containsExactly("prefetched");
    }

    @Test
    void thousandsOfKeysStayWithTheirConsumer() {
        Consumer owner = new Consumer("", 1000);
        deliver(KeyOwners.PREFERRED_KEYS_MAX + 2000, i -> "k" + i);
        owner.ackAll();
        Consumer late = new Consumer();

        deliver(1000, i -> "k" + i);

        assertThat(late.ackAll()).isEmpty();
    }

    @Test
    void oldestKeysMakeRoomForSelectors() throws IOException {
        fixture.set("mq.queues.state-bytes-max", "2MiB").restart();
        Consumer owner = new Consumer("", 1000);
        for (char prefix = 'a'; prefix <= 'g'; prefix++) {
            String name = String.valueOf(prefix);
            deliver(1000, i -> name + i);
            owner.ackAll();
        }
        Consumer late = new Consumer();

        deliver(4, i -> List.of("a0", "a1", "g0", "g1").get(i));

        assertThat(late.ackAll()).containsExactly("a0");
        assertThat(new Consumer("n = 1", 1).ackAll()).isEmpty();
    }
}
