package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Traffic;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Measures the throughput of one consumer that repeatedly reads a pre-filled topic. The time of a pass excludes
 * connection setup.
 */
record ConsumeLoad(Traffic traffic, int bytes) implements Load {

    @Override
    public Measure measure() {
        return Measure.THROUGHPUT;
    }

    @Override
    public Sample run(Turn turn) throws IOException, InterruptedException {
        long messages = turn.budget().storedMessages(bytes);
        // One partition gets full batches from any broker. Many partitions get smaller ones from a faster broker.
        PublishMode mode = traffic.partitions() == 1 ? PublishMode.BATCHED : PublishMode.FLUSHED;
        String topic = turn.topics().backlog(mode, traffic, messages, bytes);
        long wireBefore = turn.client().wireBytes();
        long cpuBefore = turn.serverCpu().nanos();
        long nanos = 0;
        long received = 0;
        while (nanos < turn.budget().measured().toNanos()) {
            Arrivals arrivals = new Arrivals(messages);
            try (Closeable _ = turn.client().with(traffic).consume(topic, arrivals)) {
                nanos += arrivals.await(TIMEOUT);
            }
            received += messages;
        }
        return Sample.of(List.of(received / (nanos / 1e9)), turn.serverCpu().nanos() - cpuBefore, received)
                .withWireBytes(turn.client().wireBytes() - wireBefore, received);
    }
}
