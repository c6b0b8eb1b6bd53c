package io.mq.bench.store;

import io.mq.bench.server.Directories;
import io.mq.bench.server.Endpoint;
import io.mq.client.ConsumedBatch;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.client.Producer;
import io.mq.client.Published;
import io.mq.testkit.cluster.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** A topic with one partition of numbered messages, so that a replay can prove that it is complete. */
final class NumberedTopic {

    static final int MESSAGES_PER_MIB = 1024;

    private static final int MESSAGE_BYTES = 1024;
    private static final int IN_FLIGHT_MAX = 8 * MESSAGES_PER_MIB;
    private static final long POLL_MILLIS = 200;
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);

    /** The active segment, which stays on the node, with its indexes. */
    private static final long TAIL_BYTES_MAX = 70L << 20;

    private final Node node;
    private final String name;
    private final SplittableRandom random = new SplittableRandom(1);
    private int stored;

    record Replay(double firstMessageMillis, double mibPerSecond) {}

    private NumberedTopic(Node node, String name) {
        this.node = node;
        this.name = name;
    }

    static NumberedTopic create(Node node, boolean isTiered) throws IOException, InterruptedException {
        String name = isTiered ? "tiered" : "local";
        node.rest(
                "POST",
                "topics",
                "{\"name\":\"%s\",\"config\":{%s}}".formatted(name, isTiered ? "\"localRetention\":\"1s\"" : ""));
        return new NumberedTopic(node, name);
    }

    void delete() throws IOException, InterruptedException {
        node.rest("DELETE", "topics/" + name, "");
    }

    /** Appends incompressible messages. Returns how often it had to wait because the disk was full. */
    int publish(int messages) throws IOException, InterruptedException {
        int waits = 0;
        try (MqClient client = Endpoint.open(node.grpcAddress()).client();
                Producer producer = client.producer(name)) {
            int end = stored + messages;
            while (stored < end) {
                int next = Math.min(end, stored + IN_FLIGHT_MAX);
                long start = System.nanoTime();
                List<Integer> refused =
                        send(producer, IntStream.range(stored, next).boxed().toList());
                for (; !refused.isEmpty(); waits++) {
                    pause(start, STALL_TIMEOUT, "the disk is still full");
                    refused = send(producer, refused);
                }
                stored = next;
            }
        }
        return waits;
    }

    /** Returns the numbers that were refused with DISK_FULL. */
    private List<Integer> send(Producer producer, List<Integer> numbers) {
        Map<Integer, CompletableFuture<Published>> sent = new LinkedHashMap<>();
        for (int number : numbers) {
            byte[] payload = new byte[MESSAGE_BYTES];
            random.nextBytes(payload);
            sent.put(number, producer.send(Message.of(ByteBuffer.wrap(payload).putInt(0, number))));
        }
        List<Integer> refused = new ArrayList<>();
        sent.forEach((number, result) -> {
            try {
                result.join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof MqException failure
                        && failure.reason().equals("DISK_FULL"))) {
                    throw e;
                }
                refused.add(number);
            }
        });
        return refused;
    }

    /** Reads the topic from its start, and fails unless every message arrives exactly once. */
    Replay replay() throws IOException {
        try (MqClient client = Endpoint.open(node.grpcAddress()).client()) {
            // Connect first, so that the time to the first message is only that of the read.
            client.admin().describeTopic(name).join();
            BitSet seen = new BitSet(stored);
            double firstSeconds = 0;
            long start = System.nanoTime();
            try (Consumer consumer = client.consumer(ConsumerConfig.alone(name).build())) {
                for (int count = 0; count < stored; ) {
                    List<ConsumedBatch> batches = consumer.pollBatches(STALL_TIMEOUT);
                    if (batches.isEmpty()) {
                        break;
                    }
                    firstSeconds = count == 0 ? SampledCommand.secondsSince(start) : firstSeconds;
                    for (ConsumedBatch batch : batches) {
                        batch.forEach(message -> seen.flip(message.payload().getInt()));
                        count += batch.count();
                    }
                }
                if (seen.nextClearBit(0) < stored) {
                    throw new IOException(
                            "message %d of %d is missing or repeated".formatted(seen.nextClearBit(0), stored));
                }
                return new Replay(firstSeconds * 1000, stored / SampledCommand.secondsSince(start) / MESSAGES_PER_MIB);
            }
        }
    }

    /** Returns the directory with the segments of all topics. */
    static Path segments(Node node) {
        return node.dataDirectory().resolve("shards/0/topics");
    }

    static long localBytes(Node node) {
        return Directories.size(segments(node).toFile());
    }

    /** Waits until a node holds no more than one segment. */
    static void awaitEviction(Node node) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (localBytes(node) > TAIL_BYTES_MAX) {
            pause(start, StoreMixin.TIMEOUT, node.id() + " still holds old segments");
        }
    }

    private static void pause(long startNanos, Duration timeout, String problem)
            throws IOException, InterruptedException {
        if (System.nanoTime() - startNanos > timeout.toNanos()) {
            throw new IOException("%s after %d minutes".formatted(problem, timeout.toMinutes()));
        }
        Thread.sleep(POLL_MILLIS);
    }
}
