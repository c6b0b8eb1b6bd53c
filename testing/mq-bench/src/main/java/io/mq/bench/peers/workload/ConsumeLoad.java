package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.PublishMode;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Measures the throughput of one consumer that repeatedly reads a pre-filled topic. Each pass is timed from its first
 * message to its last, which excludes connection setup.
 */
final class ConsumeLoad implements Load {

    private final int bytes;

    ConsumeLoad(int bytes) {
        this.bytes = bytes;
    }

    @Override
    public Measure measure() {
        return Measure.THROUGHPUT;
    }

    @Override
    @SuppressWarnings("try") // The consumer runs in the background until it is closed.
    public Sample run(Turn turn) throws IOException, InterruptedException {
        long messages = turn.budget().storedMessages(bytes);
        String topic = turn.topics().backlog(PublishMode.BATCHED, messages, bytes);
        long cpuBefore = turn.serverCpu().nanos();
        long nanos = 0;
        long received = 0;
        while (nanos < turn.budget().measured().toNanos()) {
            Arrivals arrivals = new Arrivals(messages);
            try (Closeable consumer = turn.client().consume(topic, arrivals)) {
                nanos += arrivals.await(TIMEOUT);
            }
            received += messages - 1;
        }
        return Sample.of(List.of(received / (nanos / 1e9)), turn.serverCpu().nanos() - cpuBefore, received);
    }
}
