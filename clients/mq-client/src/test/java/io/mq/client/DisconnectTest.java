package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** What an application sees when an operator closes its connection. */
class DisconnectTest extends WithRealBroker {

    @Test
    void producerNeitherLosesNorDuplicatesMessages() throws Exception {
        List<Future<Published>> sent = new ArrayList<>();
        // A stream keeps working for a grace period, so send until it has moved to a new connection.
        broker.disconnectClients();
        do {
            sent.add(producer.send(Message.of("m")));
            if (sent.size() > 100) {
                sent.get(sent.size() - 100).get();
            }
        } while (broker.core().clients().local().report().stream()
                .allMatch(each -> each.flows().isEmpty()));

        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).get().offset()).isEqualTo(i);
        }
        assertThat(stored(TOPIC)).isEqualTo(sent.size());
    }

    @Test
    void pollFails() {
        try (Consumer consumer = member()) {
            FutureTask<?> poll = new FutureTask<>(() -> consumer.poll(HOUR));
            new Thread(poll).start();

            broker.disconnectClients();

            assertDisconnected(poll);
        }
    }

    @Test
    void consumerWithAStuckListenerEndsAndLosesItsPartition() throws Exception {
        publish("a");
        CompletableFuture<Void> takenOver = new CompletableFuture<>();
        Consumer stuck = member();
        stuck.listen(message -> {
            broker.disconnectClients();
            takenOver.get();
        });

        assertDisconnected(stuck.ended());

        Consumer next = member();
        assertThat(next.poll(HOUR)).extracting(ConsumedMessage::payloadText).containsExactly("a");
        takenOver.complete(null);
        next.close();
        assertThat(next.ended().get()).as("a close is no failure").isNull();
    }

    private Consumer member() {
        return client.consumer(ConsumerConfig.group("readers", TOPIC)
                .start(StartFrom.earliest())
                .build());
    }

    private static void assertDisconnected(Future<?> result) {
        assertThatThrownBy(result::get)
                .cause()
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("CLIENT_DISCONNECTED"));
    }
}
