package io.mq.bench.groups;

import io.mq.bench.pace.FixedRate;
import io.mq.client.ConsumedMessage;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Publishes at a fixed rate to all partitions of a new topic, and measures each message's delay from its scheduled send
 * time to its delivery.
 */
final class FixedRateTraffic implements AutoCloseable {

    private static final int MESSAGES_PER_SECOND = 200;
    private static final long TIMEOUT_SECONDS = 60;

    private final MqClient client;
    private final Producer producer;
    private final Semaphore arrived = new Semaphore(0);

    /** Delays in milliseconds, keyed by partition and offset so that a redelivered message counts only once. */
    private final Map<Place, Double> delays = new ConcurrentHashMap<>();

    private record Place(int partition, long offset) {}

    /** @param client the client to use, which is closed when this object is closed */
    FixedRateTraffic(MqClient client) {
        String name = "bench-flow-" + UUID.randomUUID();
        this.client = client;
        client.admin().createTopic(name, DeliveringCluster.PARTITIONS).join();
        client.consumer(ConsumerConfig.group(name, name).build()).listen(this::receive);
        this.producer = client.producer(name);
    }

    private void receive(ConsumedMessage message) {
        double delay = (System.nanoTime()
                        - message.payload().order(ByteOrder.BIG_ENDIAN).getLong())
                / 1e6;
        if (delays.putIfAbsent(new Place(message.partition(), message.offset()), delay) == null) {
            arrived.release();
        }
    }

    /** Publishes for the given time, waits for all messages to arrive and returns the delays of each partition. */
    Collection<List<Double>> run(Duration time) throws IOException, InterruptedException {
        Set<Place> before = Set.copyOf(delays.keySet());
        FixedRate rate = new FixedRate(MESSAGES_PER_SECOND);
        int count = (int) rate.countIn(time);
        for (int i = 0; i < count; i++) {
            long due = rate.awaitNext();
            var unused = producer.send(
                    Message.of(ByteBuffer.allocate(Long.BYTES).putLong(due).array())
                            .toPartition(i % DeliveringCluster.PARTITIONS));
        }
        if (!arrived.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("only %d of %d messages arrived".formatted(arrived.availablePermits(), count));
        }
        return delays.keySet().stream()
                .filter(place -> !before.contains(place))
                .collect(Collectors.groupingBy(Place::partition, Collectors.mapping(delays::get, Collectors.toList())))
                .values();
    }

    @Override
    public void close() {
        client.close();
    }
}
