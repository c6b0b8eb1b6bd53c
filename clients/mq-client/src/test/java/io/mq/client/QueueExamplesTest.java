package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The examples of docs/how-to/use-the-java-client.md that need the real broker. */
class QueueExamplesTest extends WithRealBroker {

    private final Map<String, String> sent = new ConcurrentHashMap<>();

    private void send(String to, String text) {
        sent.put(to, text);
    }

    @Test
    void scheduleAndCancel() {
        Message reminder = Message.of("reminder").withTtl(Duration.ofHours(1));
        Scheduled scheduled = producer.schedule(reminder, Duration.ofDays(1)).join();
        producer.cancel(scheduled.scheduleId().orElseThrow()).join();

        assertThat(admin.describeTopic(TOPIC).join().scheduled()).isZero();
    }

    @Test
    void workAndRedrive() {
        admin.alterGroup("senders", GroupSettings.QUEUE.withMaxAttempts(3).withFilter("draft IS NULL"))
                .join();
        producer.send(Message.of("not yet").withHeader("to", "ann").withHeader("draft", "yes"))
                .join();
        publish("hello");

        QueueWorker worker = client.worker(
                WorkerConfig.group("senders", "mails").concurrency(8).build(), message -> {
                    String to = message.header("to").orElseThrow(() -> SettleException.reject("no address"));
                    send(to, message.payloadText());
                });
        eventually(() -> assertThat(queueStats().dead()).isOne());
        for (QueuedMessage dead :
                queue.search(DeliveryState.DEAD, "no address", "").join().items()) {
            queue.edit(dead.place(), Map.of("to", "postmaster")).join();
        }
        queue.redriveAll(100).join();

        eventually(() -> assertThat(sent).isEqualTo(Map.of("postmaster", "hello")));
        worker.close();
        assertThat(queueStats().filtered()).isOne();
    }
}
