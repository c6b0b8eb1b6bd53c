package io.mq.system.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.testkit.process.Login;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Publishes over gRPC and through each node's REST API, and consumes in a group, while nodes come and go. */
final class Traffic implements AutoCloseable {

    private static final String TOPIC = "traffic";

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final AtomicLong numbers = new AtomicLong();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final List<Future<?>> publishers = new ArrayList<>();
    private final MqClient client;
    private final Producer producer;
    private final Consumer consumer;

    Traffic(List<StockNode> nodes, Login login) {
        client = login.applyTo(MqClient.forAddresses(
                        nodes.stream().map(StockNode::grpcAddress).toList()))
                .build();
        client.admin().createTopic(TOPIC, 3).join();
        producer = client.producer(TOPIC);
        consumer = client.consumer(ConsumerConfig.group(TOPIC, TOPIC).build());
        consumer.listen(message -> consumed.add(message.payloadText()));
        publishers.add(threads.scheduleWithFixedDelay(this::publishOverGrpc, 0, 200, TimeUnit.MILLISECONDS));
        for (StockNode node : nodes) {
            publishers.add(
                    threads.scheduleWithFixedDelay(() -> publishOverRest(node, login), 0, 800, TimeUnit.MILLISECONDS));
        }
    }

    private void publishOverGrpc() {
        List<String> texts = Stream.generate(() -> "grpc-" + numbers.incrementAndGet())
                .limit(10)
                .toList();
        texts.stream().map(text -> producer.send(Message.of(text))).toList().forEach(CompletableFuture::join);
        acknowledged.addAll(texts);
    }

    private void publishOverRest(StockNode node, Login login) {
        String text = "rest-" + numbers.incrementAndGet();
        try {
            if (node.post(login, "/api/v1/topics/" + TOPIC + "/messages", text)
                    .body()
                    .contains("\"offset\"")) {
                acknowledged.add(text);
            }
        } catch (CompletionException e) {
            // An undeployment may cut off a request. Its message is then not acknowledged, so it need not be stored.
        }
    }

    /** Stops publishing, and checks that the group and a new reader both get every acknowledged message. */
    void assertNothingIsLost() throws InterruptedException {
        assertThat(publishers).as("publishers, which end only on a failure").noneMatch(Future::isDone);
        threads.shutdown();
        assertThat(threads.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        assertThat(acknowledged).anyMatch(text -> text.startsWith("grpc")).anyMatch(text -> text.startsWith("rest"));
        Map<String, Integer> copies = new ConcurrentHashMap<>();
        try (Consumer reader = client.consumer(ConsumerConfig.alone(TOPIC).build())) {
            reader.listen(message -> copies.merge(message.payloadText(), 1, Integer::sum));
            Awaitility.await()
                    .atMost(StockServer.TIMEOUT)
                    .untilAsserted(() -> assertThat(acknowledged)
                            .filteredOn(text -> !consumed.contains(text) || copies.getOrDefault(text, 0) != 1)
                            .as("messages that were lost or stored twice")
                            .isEmpty());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        consumer.close();
        producer.close();
        client.close();
    }
}
