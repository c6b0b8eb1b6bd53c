package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionRecordTest extends WithRealBroker {

    private ConnectionRecord one;
    private ConnectionRecord other;

    @BeforeEach
    void connect() {
        one = client.connectionRecord();
        other = client.connectionRecord();
    }

    private static void assertRefused(String reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private QueueWorker consume(Claim claim, String topic) {
        return work(WorkerConfig.group(claim.name(), topic).consumerId(claim.newConsumerId()), message -> {});
    }

    private void assertReceives(Claim claim, String topic, String... expected) {
        deliveries.clear();
        QueueWorker worker = consume(claim, topic);
        eventually(() -> assertThat(deliveries).containsExactly(expected));
        worker.close();
    }

    private void assertNothingIsLeft() {
        assertThat(admin.listTopics("tmp.", "").join().items()).isEmpty();
        assertThat(admin.listGroups("", "").join().items()).containsExactly(GROUP);
    }

    @Test
    void closeFreesEverythingBeforeItReturns() {
        one.claimClientId("café 1");
        one.subscribe(one.createTemporaryTopic().name(), "");
        String replies = one.createTemporaryQueue().name();
        admin.createTopic(replies + ".dlq", 1).join();
        client.producer(replies).send(Message.of("reply")).join();
        client.producer(replies).close();
        publish("unrelated");
        assertRefused("CLIENT_ID_IN_USE", () -> other.claimClientId("café 1"));

        one.close();

        assertNothingIsLeft();
        assertThat(broker.core().status().producers()).isOne();
        other.claimClientId("café 1");
        assertRefused("TOPIC_NOT_FOUND", () -> client.destinations().ensureQueue(replies, true));
        one.ended().join();
    }

    @Test
    void onlyTheOwnerConsumesATemporaryDestination() {
        Claim replies = one.createTemporaryQueue();
        String name = replies.name();
        client.producer(name).send(Message.of("reply")).join();

        assertRefused("NOT_OWNER", () -> work(WorkerConfig.group(name, name), message -> {}));
        assertRefused("NOT_OWNER", () -> work(WorkerConfig.group("spy", name), message -> {}));
        assertRefused("NOT_OWNER", () -> other.subscribe(name, ""));
        assertRefused("INVALID_FIELD", () -> one.subscribeDurable("d", name, "", false));
        assertReceives(replies, name, "reply#1");
    }

    @Test
    void sharedSubscriptionStartsAtTheEndAndLivesUntilItsLastClaim() {
        publish("a:old");
        one.subscribeShared("s", TOPIC, "JMSXGroupID = 'a'");
        Claim last = other.subscribeShared("s", TOPIC, "JMSXGroupID = 'a'");
        assertRefused("SUBSCRIPTION_IN_USE", () -> other.subscribeShared("s", TOPIC, ""));
        assertRefused("INVALID_FIELD", () -> other.subscribe(TOPIC, "a NOT IN (1, 2)"));
        publish("b:new", "a:new");
        one.close();
        assertReceives(last, TOPIC, "a:new#1");

        last.close();

        assertRefused("CONNECTION_LOST", () -> consume(last, TOPIC));
        assertNothingIsLeft();
    }

    @Test
    void durableSubscriptionCanBeReplacedOrDeletedOnlyWhileInactive() {
        one.subscribeDurable("d", TOPIC, "", false);
        assertRefused("SUBSCRIPTION_IN_USE", () -> one.subscribeDurable("d", TOPIC, "", false));
        assertRefused("SUBSCRIPTION_IN_USE", () -> other.subscribeDurable("d", TOPIC, "a IS NULL", false));
        assertRefused("SUBSCRIPTION_IN_USE", () -> client.destinations().unsubscribe("d"));
        one.close();
        publish("kept");
        assertRefused("SUBSCRIPTION_IN_USE", () -> other.subscribeDurable("d", TOPIC, "", true));
        try (Claim resumed = other.subscribeDurable("d", TOPIC, "", false)) {
            assertReceives(resumed, TOPIC, "kept#1");
        }
        publish("dropped");
        try (Claim replaced = other.subscribeDurable("d", TOPIC, "a IS NULL", false)) {
            publish("new");
            assertReceives(replaced, TOPIC, "new#1");
        }
        client.destinations().ensureTopic("prices", true);
        other.subscribeDurable("d", "prices", "a IS NULL", false).close();
        assertThat(broker.core().groups().describe("d").topics()).containsExactly("prices");

        client.destinations().unsubscribe("d");

        assertNothingIsLeft();
        assertRefused("GROUP_NOT_FOUND", () -> client.destinations().unsubscribe("d"));
    }

    @Test
    void restartKeepsRecordsAndALostRecordIsReported() throws IOException {
        one.claimClientId("kept");
        other.claimClientId("lost");
        var lost = broker.core()
                .connections()
                .all()
                .filter(claim -> claim.name().equals("lost"))
                .findAny()
                .orElseThrow();
        broker.core()
                .connections()
                .claims()
                .close(io.mq.core.access.Caller.UNKNOWN.name(), lost.connection())
                .join();
        broker.stop();
        broker.start();

        assertThatThrownBy(other.ended()::join).hasMessageContaining("open a new connection");
        assertRefused("CONNECTION_LOST", other::createTemporaryQueue);
        assertRefused("CLIENT_ID_IN_USE", () -> client.connectionRecord().claimClientId("kept"));
        eventually(() -> assertThat(broker.core().connections().all()).anyMatch(resumed -> resumed.epoch() > 1));
        assertThat(one.ended()).isNotDone();
    }

    @Test
    void queueIsCreatedOnFirstUse() {
        assertRefused("TOPIC_NOT_FOUND", () -> client.destinations().ensureQueue("orders", false));
        IntStream.range(0, 8).parallel().forEach(i -> client.destinations().ensureQueue("orders", true));

        assertThat(admin.describeTopic("orders").join().settings())
                .isEqualTo(TopicSettings.NONE.withDeleteSettled(true).withKeepUnsettled(true));
        assertThat(admin.queue("orders", "orders").figures().join()).isPresent();
    }
}
