package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimedMessagesTest extends WithRealBroker {

    private long scheduled() {
        return admin.describeTopic(TOPIC).join().scheduled();
    }

    @Test
    void scheduledMessageIsDeliveredWithKeyAndHeadersWhenDue() {
        CompletableFuture<LeasedMessage> received = new CompletableFuture<>();
        work(config(), received::complete);

        producer.schedule(Message.of("later"), Instant.now().plus(HOUR)).join();
        producer.schedule(Message.of("soon").withKey("k").withHeader("to", "ann"), Duration.ofMillis(200))
                .join();

        assertThat(received.join().payloadText()).isEqualTo("soon");
        assertThat(received.join().header("to")).contains("ann");
        assertThat(received.join().key()).isPresent();
        assertThat(scheduled()).isOne();
    }

    @Test
    void scheduledMessageCanBeCancelledOnlyOnce() {
        String id = producer.schedule(Message.of("reminder"), Duration.ofDays(1))
                .join()
                .scheduleId()
                .orElseThrow();

        producer.cancel(id).join();

        assertThat(scheduled()).isZero();
        assertThatThrownBy(producer.cancel(id)::join).hasMessageContaining("NOT_FOUND");
    }

    @Test
    void everyKindOfSendReturnsAnIdForStatusAndCancellation() {
        admin.alterGroup("ids", GroupSettings.NONE.withMaxAttempts(3), List.of(TOPIC))
                .join();
        QueueAdmin queue = admin.queue(TOPIC, "ids");
        List<String> ids = new ArrayList<>();
        ids.add(producer.send(Message.of("plain")).join().id());
        ids.add(producer.schedule(Message.of("past"), Instant.EPOCH).join().id());
        ids.add(producer.schedule(Message.of("later"), HOUR).join().id());
        Stream.of("a", "b", "c")
                .map(id -> producer.send(Message.of(id).withDeduplicationId(id)))
                .toList()
                .forEach(sent -> ids.add(sent.join().id()));

        for (String id : ids) {
            assertThat(queue.status(id).join().state()).isIn(DeliveryState.READY, DeliveryState.DELAYED);
            assertThat(queue.cancel(id).join()).isTrue();
            assertThat(queue.cancel(id).join()).isTrue();
            assertThat(queue.status(id).join().state()).isEqualTo(DeliveryState.SKIPPED);
        }
        assertThatThrownBy(queue.status("")::join).hasMessageContaining("INVALID_FIELD");
    }

    @Test
    void closeWaitsForPendingScheduleRequests() {
        CompletableFuture<Scheduled> past =
                producer.schedule(Message.of("a"), Instant.now().minus(HOUR));
        CompletableFuture<Scheduled> tooFar = producer.schedule(Message.of("b"), Duration.ofDays(400));

        producer.close();

        assertThat(past).isCompletedWithValue(new Scheduled(0, Optional.empty(), OptionalLong.of(0)));
        assertThat(tooFar).isCompletedExceptionally();
        assertThat(producer.bufferedBytes()).isZero();
        assertThatThrownBy(() -> producer.schedule(Message.of("c"), HOUR))
                .hasMessageContaining(MqException.CLIENT_CLOSED);
    }

    @Test
    void lastWithTtlCallDeterminesExpiry() {
        producer.send(Message.of("short").withTtl(HOUR).withTtl(Duration.ofMillis(1)))
                .join();
        producer.send(Message.of("long").withTtl(HOUR)).join();
        Instant expired = Instant.now().plusMillis(2);
        eventually(() -> assertThat(Instant.now()).isAfter(expired));

        work(config(), message -> {});

        eventually(() -> assertThat(settled).containsExactly("long DONE"));
        assertThat(explain(0).state()).isEqualTo(DeliveryState.EXPIRED);
        assertThatThrownBy(() -> Message.of("a").withTtl(Duration.ZERO)).hasMessageContaining("1 ms or more");
        assertThatThrownBy(() -> Message.of("a").withHeader("mq.ttl", "1h")).hasMessageContaining("milliseconds");
        assertThatThrownBy(() -> Message.of("a").withHeader("mq.expires", "1900000000"))
                .hasMessageContaining("since 1970");
        assertThat(Message.of("a").withHeader("mq.expires", "" + Long.MAX_VALUE))
                .isNotNull();
    }

    @Test
    void alterTopicSetsTtlAndKeepUnsettled() {
        TopicSettings settings = TopicSettings.NONE.withTtl(HOUR).withKeepUnsettled(true);

        assertThat(admin.alterTopic(TOPIC, OptionalInt.empty(), settings).join().settings())
                .isEqualTo(settings);
    }

    @Test
    void localRetentionNeedsAStoreButItsRemovalDoesNot() {
        TopicSettings tiered = TopicSettings.NONE.withLocalRetention(Duration.ZERO);

        assertThat(TopicSettings.of(tiered.toProto())).isEqualTo(tiered);
        assertThatThrownBy(admin.alterTopic(TOPIC, OptionalInt.empty(), tiered)::join)
                .hasMessageContaining("mq.store.url");
        assertThat(admin.alterTopic(TOPIC, OptionalInt.empty(), tiered.withLocalRetentionRemoved())
                        .join()
                        .settings()
                        .localRetention())
                .isEmpty();
    }
}
