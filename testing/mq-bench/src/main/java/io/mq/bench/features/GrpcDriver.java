package io.mq.bench.features;

import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.GroupSettings;
import io.mq.client.LeasedMessage;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Page;
import io.mq.client.Producer;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.client.SettleException;
import io.mq.client.TopicPartition;
import io.mq.client.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Uses gRPC through the Java client. */
record GrpcDriver(MqClient client) implements Driver {

    @Override
    public void publish(String topic, Messages messages) {
        try (Producer producer = client.producer(topic)) {
            IntStream.range(0, messages.count())
                    .mapToObj(number -> send(producer, messages, number))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Override
    public void publishEach(String topic, Messages messages) {
        try (Producer producer = client.producer(topic)) {
            for (int number = 0; number < messages.count(); number++) {
                send(producer, messages, number).join();
            }
        }
    }

    private static CompletableFuture<?> send(Producer producer, Messages messages, int number) {
        Message message = message(messages, number);
        Optional<Duration> delay = messages.delay(number);
        return delay.isPresent() ? producer.schedule(message, delay.get()) : producer.send(message);
    }

    private static Message message(Messages messages, int number) {
        Message message = Message.of(messages.payload(number));
        message = messages.key(number).map(message::withKey).orElse(message);
        message = messages.priority(number).map(message::withPriority).orElse(message);
        return messages.id(number).map(message::withDeduplicationId).orElse(message);
    }

    @Override
    public void transact(String topic, Messages messages, int perTransaction) {
        for (int number = 0; number < messages.count(); ) {
            try (Transaction transaction = client.transaction()) {
                for (int end = Math.min(messages.count(), number + perTransaction); number < end; number++) {
                    transaction.send(topic, message(messages, number));
                }
                transaction.commit();
            }
        }
    }

    @Override
    public void read(String topic, int partitions, String group, Tally tally) {
        try (Consumer consumer =
                client.consumer(ConsumerConfig.group(group, topic).build())) {
            while (tally.missing() > 0) {
                consumer.pollBatches(Tally.POLL)
                        .forEach(batch -> batch.forEach(message -> tally.add(message.payload())));
            }
            consumer.commitSync();
        }
    }

    @Override
    public void work(String queue, Work work, Tally tally) {
        ReceiverConfig config = ReceiverConfig.group(queue, queue)
                .prefetch(Math.min(Work.PREFETCH, tally.missing()))
                .priorityOrder(work == Work.ACK_BY_PRIORITY)
                .build();
        try (QueueReceiver receiver = client.receiver(config)) {
            List<CompletableFuture<Void>> settled = new ArrayList<>();
            while (tally.missing() > 0) {
                List<LeasedMessage> acked = new ArrayList<>();
                List<LeasedMessage> nacked = new ArrayList<>();
                for (Optional<LeasedMessage> next = receiver.poll(Tally.POLL);
                        next.isPresent();
                        next = tally.missing() > 0 ? receiver.pollBuffered() : Optional.empty()) {
                    (work.acks(tally.add(next.get().payload())) ? acked : nacked).add(next.get());
                }
                settled.add(receiver.ackAsync(acked));
                settled.add(receiver.settle(nacked, SettleException.nack(Duration.ofHours(1), "odd")));
            }
            settled.forEach(CompletableFuture::join);
        }
    }

    @Override
    public void createTopic(String topic) {
        client.admin().createTopic(topic, 1).join();
    }

    @Override
    public void deleteTopic(String topic) {
        client.admin().deleteTopic(topic).join();
    }

    @Override
    public int describeTopic(String topic) {
        return client.admin().describeTopic(topic).join().partitions().size();
    }

    @Override
    public int listTopics() {
        return all(token -> client.admin().listTopics("", token)).size();
    }

    /** Returns the items of all pages. */
    static <T> List<T> all(Function<String, CompletableFuture<Page<T>>> list) {
        List<T> items = new ArrayList<>();
        for (Optional<String> token = Optional.of(""); token.isPresent(); ) {
            Page<T> page = list.apply(token.get()).join();
            items.addAll(page.items());
            token = page.nextToken();
        }
        return items;
    }

    @Override
    public void createGroup(String group, String topic) {
        client.admin().alterGroup(group, GroupSettings.QUEUE, List.of(topic)).join();
    }

    @Override
    public long describeGroup(String group) {
        return client.admin()
                .describeGroup(group)
                .join()
                .partitions()
                .get(0)
                .committed()
                .orElseThrow();
    }

    @Override
    public void commit(String topic, String group, long offset) {
        client.admin().commit(new TopicPartition(topic, 0), group, offset).join();
    }

    @Override
    public void close() {
        client.close();
    }
}
