package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record.Header;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.group.RetryPolicy.AfterLastAttempt;
import io.mq.core.queue.admin.Cancellation;
import io.mq.core.queue.admin.Explanation;
import io.mq.core.queue.admin.IdentifiedMessage;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageIdsTest extends QueueFixture {

    @BeforeEach
    void createGroup() {
        assertThat(receive(1)).isEmpty();
    }

    @Test
    void groupThatDoesNotReadTheTopicRefusesACancellation() {
        fixture.create("unread", 1);
        String id = fixture.publish("unread", "job").messageId();
        IdentifiedMessage message = queues().operations().identify("unread", id).join();

        assertThatThrownBy(() -> message.cancel(GROUP)).hasMessageContaining("does not read topic 'unread'");
    }

    @Test
    void messageDeepInAnUnreadBacklogStaysCancelledAcrossRestart() throws IOException {
        publish(6000, i -> record("before"));
        String id = send("cancelled");
        send("after");

        assertThat(status(id).state()).isEqualTo(DeliveryState.READY);
        assertThat(cancel(id)).isEqualTo(Cancellation.CANCELLED);
        fixture.restart();
        assertThat(cancel(id)).isEqualTo(Cancellation.ALREADY_CANCELLED);

        List<String> received = new ArrayList<>();
        await().until(() -> received.addAll(texts(receive(1000))) && received.contains("after"));
        assertThat(received).hasSize(6001).doesNotContain("cancelled");
        assertThat(status(id).state()).isEqualTo(DeliveryState.SKIPPED);
        awaitCount(DeliveryState.READY, 0);
    }

    @Test
    void leasedDoneAndDeadMessagesAreNotCancelled() {
        List<String> ids = List.of(send("leased"), send("done"), send("dead"));
        String retried = send("retried");
        List<LeasedMessage> leased = receive(4);
        settle(leased.subList(1, 2), Action.ACK);
        settle(leased.subList(2, 3), Action.REJECT);
        settle(leased.subList(3, 4), Action.NACK);

        assertThat(cancel(retried)).isEqualTo(Cancellation.CANCELLED);
        assertThat(ids).map(this::cancel).containsOnly(Cancellation.TOO_LATE);
        assertThat(ids)
                .map(id -> status(id).state())
                .containsExactly(DeliveryState.LEASED, DeliveryState.DONE, DeliveryState.DEAD);
    }

    @Test
    void scheduleIdFollowsItsMessageAcrossRestart() throws IOException {
        String second = schedule(20, "second");
        String first = schedule(10, "first");
        String never = schedule(10, "never");
        assertThat(status(second).state()).isEqualTo(DeliveryState.DELAYED);
        assertThat(status(second).until())
                .contains(status(first).until().orElseThrow().plusSeconds(600));

        fixture.broker().publisher().cancel(TOPIC, never).join();
        fixture.passTime(Duration.ofHours(1));
        await().until(() -> status(second).state() == DeliveryState.READY);
        fixture.restart();

        assertThat(cancel(second)).isEqualTo(Cancellation.CANCELLED);
        assertThat(texts(receive(5))).containsExactly("first");
        assertThat(status(first).state()).isEqualTo(DeliveryState.LEASED);
        assertThat(status(never).state()).isEqualTo(DeliveryState.SKIPPED);
    }

    @Test
    void scatteredCancellationsHideNoOutcomeUntilTheHistoryMovesOn() throws IOException {
        String id = send("cancelled");
        cancel(id);
        publish(600, i -> record("other"));
        IntStream.range(1, 300)
                .mapToObj(i ->
                        find(id.replaceAll("\\d+$", Integer.toString(2 * i))).cancel(GROUP))
                .toList()
                .forEach(cancelled -> assertThat(cancelled.join()).isEqualTo(Cancellation.CANCELLED));

        settle(receive(1), Action.ACK);
        fixture.restart();
        assertThat(status(id).state()).isEqualTo(DeliveryState.SKIPPED);
        assertThat(status(id.replaceAll("0$", "1")).state()).isEqualTo(DeliveryState.DONE);

        configure("color IS NULL", 5, AfterLastAttempt.DEAD_LETTER);
        publish(600, i -> record("m").with(List.of(new Header(i % 2 == 0 ? "color" : "size", "1"))));
        awaitCount(DeliveryState.FILTERED, 300);
        assertThatThrownBy(() -> status(id)).hasMessageContaining("the history does not record");
    }

    @Test
    void idThatTheTopicNeverIssuedIsRefused() {
        String old = send("old");
        fixture.broker().topics().delete(TOPIC).join();
        fixture.create(TOPIC, 1);
        String id = send("new");

        assertThatThrownBy(() -> find(old)).hasMessageContaining("a deleted one");
        for (String rest : List.of("-0-1", "-1-0", "-0.1-0", "-9999999.5-0")) {
            assertThatThrownBy(() -> find(id.replace("-0-0", rest))).hasMessageContaining("has no message");
        }
        for (String garbage : List.of("", "0:0", id + " ", "1-0.9-0", "1-0-" + "9".repeat(19))) {
            assertThatThrownBy(() -> find(garbage)).hasMessageContaining("that a publish returned, such as");
        }
    }

    private String send(String text) {
        return publish(Due.NOW, List.of(record(text))).messageId();
    }

    private String schedule(int minutes, String text) {
        return publish(new Due.After(Duration.ofMinutes(minutes)), List.of(record(text)))
                .scheduleId()
                .orElseThrow();
    }

    private IdentifiedMessage find(String id) {
        return queues().operations().identify(TOPIC, id).join();
    }

    private Explanation status(String id) {
        return find(id).explain(GROUP, List::of).join();
    }

    private Cancellation cancel(String id) {
        return find(id).cancel(GROUP).join();
    }
}
