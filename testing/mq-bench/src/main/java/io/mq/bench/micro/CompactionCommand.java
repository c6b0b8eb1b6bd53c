package io.mq.bench.micro;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.core.broker.Broker;
import io.mq.core.broker.ScratchBroker;
import io.mq.core.broker.compaction.CompactionStatus;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the cleaner's rate and memory on a broker inside this process. */
@Command(
        name = "compaction",
        description = {
            "Measure the compaction of one partition in which every key has two 100-byte messages.",
            "The cleaner runs without a rate limit. It removes a random half of the messages."
        },
        sortOptions = false)
public final class CompactionCommand implements Callable<Integer> {

    private static final String TOPIC = "compacted";
    private static final int BATCH_MESSAGES = 1000;
    private static final int PAYLOAD_BYTES = 100;
    private static final double MIB = 1 << 20;
    private static final Map<String, String> SETTINGS = Map.of(
            "mq.retention.interval", "100ms",
            "mq.checkpoint.interval", "100ms",
            "mq.storage.compaction-bytes-per-second", "16GiB");

    @Option(
            names = "--keys",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of keys. Default: 1000000.")
    private int keys = 1_000_000;

    @Option(
            names = "--heap-mib",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "The heap size from which the key map's limit is derived. Default: 1024.")
    private int heapMib = 1024;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ScratchBroker temporary = TemporaryBroker.open(SETTINGS, (long) heapMib << 20)) {
            fill(temporary.broker());
            output.print(compact(temporary.broker()), System.out);
        }
        return 0;
    }

    /** Publishes the keys in random order, so that the survivors are scattered and nearly every batch is rebuilt. */
    private void fill(Broker broker) {
        broker.topics().create(TOPIC, 1, TopicConfig.DEFAULTS).join();
        Random random = new Random(1);
        int[] order = IntStream.range(0, 2 * keys).map(i -> i / 2).toArray();
        List<Record> records = new ArrayList<>();
        for (int left = order.length; left > 0; left--) {
            int drawn = random.nextInt(left);
            byte[] payload = new byte[PAYLOAD_BYTES];
            random.nextBytes(payload);
            records.add(new Record(
                    Optional.of(StandardCharsets.UTF_8.encode("key-" + order[drawn])),
                    ByteBuffer.wrap(payload),
                    List.of()));
            order[drawn] = order[left - 1];
            if (records.size() == BATCH_MESSAGES || left == 1) {
                broker.batchPublisher()
                        .publish(TOPIC, OptionalInt.of(0), RecordBatch.of(records), Optional.empty())
                        .join();
                records.clear();
            }
        }
    }

    private Map<String, Object> compact(Broker broker) throws IOException, InterruptedException {
        long bytesBefore = broker.topics().describe(TOPIC).bytes();
        MemoryAccount keyMap = broker.memory().account(Share.COMPACTION);
        long peakBytes = 0;
        long startNanos = System.nanoTime();
        TopicConfig compacted = TopicConfig.DEFAULTS
                .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT)
                .with(TopicSetting.COMPACTION_LAG_MAX, Duration.ofMillis(1));
        broker.topics().alter(TOPIC, 0, compacted).join();
        CompactionStatus status;
        do {
            if (broker.status().failingTasks() > 0) {
                throw new IOException(String.join("; ", broker.status().health().problems()));
            }
            Thread.sleep(20);
            peakBytes = Math.max(peakBytes, keyMap.used());
            status = broker.compaction().status();
        } while (status.removedMessages() < keys || status.pendingBytes() > 0);
        double seconds = (System.nanoTime() - startNanos) / 1e9;

        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "compaction");
        results.put("keys", keys);
        results.put("seconds", seconds);
        results.put("passes", status.passes());
        results.put("messages_per_second", 2.0 * keys / seconds);
        results.put("read_mib_per_second", status.readBytes() / MIB / seconds);
        results.put("mib_before", bytesBefore / MIB);
        results.put("mib_after", broker.topics().describe(TOPIC).bytes() / MIB);
        results.put("key_map_peak_mib", peakBytes / MIB);
        results.put("key_map_limit_mib", keyMap.limit() / MIB);
        return results;
    }
}
