package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test its own broker and client, with a single-partition topic and a queue group. */
@Timeout(90)
abstract class WithRealBroker {

    static final String TOPIC = "mails";
    static final String GROUP = "senders";
    static final Duration HOUR = Duration.ofHours(1);

    /** The deliveries that listeners have started, each recorded as {@code payload#attempt}. */
    final List<String> deliveries = new CopyOnWriteArrayList<>();

    /**
     * The settlement results. A success is recorded as the payload and the new state, such as {@code a DONE}. A failure
     * has the error reason instead, followed by "?" if the outcome is unknown, such as {@code a LEASE_LOST?}.
     */
    final List<String> settled = new CopyOnWriteArrayList<>();

    RealBroker broker;
    MqClient client;
    Admin admin;
    QueueAdmin queue;
    Producer producer;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new RealBroker(directory);
        broker.start();
        client = MqClient.forAddress("127.0.0.1", broker.port()).build();
        admin = client.admin();
        admin.createTopic(TOPIC, 1).join();
        admin.alterGroup(
                        GROUP,
                        GroupSettings.QUEUE.withBackoff(Duration.ofMillis(10)).withBrakePercent(100))
                .join();
        queue = admin.queue(TOPIC, GROUP);
        producer = client.producer(TOPIC);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        broker.stop();
    }

    /** Publishes the payloads. If a payload contains a colon, the text before the colon is its key. */
    void publish(String... payloads) {
        Stream.of(payloads)
                .map(text -> text.contains(":")
                        ? Message.of(text).withKey(text.substring(0, text.indexOf(':')))
                        : Message.of(text))
                .map(producer::send)
                .toList()
                .forEach(CompletableFuture::join);
    }

    WorkerConfig.Builder config() {
        return WorkerConfig.group(GROUP, TOPIC)
                .settlementListener((message, state, failure) -> settled.add(message.payloadText() + " "
                        + (failure == null ? state : failure.reason() + (failure.isOutcomeUnknown() ? "?" : ""))));
    }

    QueueWorker work(WorkerConfig.Builder config, QueueListener listener) {
        return work(client, config, listener);
    }

    QueueWorker work(MqClient by, WorkerConfig.Builder config, QueueListener listener) {
        return by.worker(config.build(), message -> {
            deliveries.add(message.payloadText() + "#" + message.attempt());
            listener.onMessage(message);
        });
    }

    /** Returns the configuration of a receiver whose messages return at once after a rollback. */
    static ReceiverConfig.Builder receiving() {
        return ReceiverConfig.group(GROUP, TOPIC).redeliveryDelay(Duration.ZERO);
    }

    static LeasedMessage next(QueueReceiver receiver) {
        return receiver.poll(HOUR).orElseThrow();
    }

    /** Polls until no message is ready, and returns the messages as {@code payload#attempt}. */
    static List<String> remaining(QueueReceiver receiver) {
        return Stream.generate(() -> receiver.poll(Duration.ZERO))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .map(message -> message.payloadText() + "#" + message.attempt())
                .toList();
    }

    long stored(String topic) {
        return admin.describeTopic(topic).join().messages();
    }

    QueueFigures queueStats() {
        return queue.figures().join().orElseThrow();
    }

    Explanation explain(long offset) {
        return admin.explain(TOPIC, GROUP, at(offset)).join();
    }

    static MessagePlace at(long offset) {
        return new MessagePlace(0, offset);
    }

    static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(assertion);
    }
}
