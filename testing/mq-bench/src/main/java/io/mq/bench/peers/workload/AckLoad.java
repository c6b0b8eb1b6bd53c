package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.QueueClient;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Measures how many acks per second the broker confirms. A group of workers reads a backlog and acks each message
 * without processing it. If the backlog runs out before the measurement ends, a new group reads it again.
 */
record AckLoad(int workers, QueueClient.Order order) implements Load {

    private static final int BYTES = 100;
    private static final long SAMPLE_MILLIS = 10;

    /**
     * The number of messages that are not measured at the start and at the end of each pass over the backlog. At those
     * times, workers are still joining or are running out of work.
     */
    private static final long EDGE_MESSAGES = 50_000;

    /** Covers the heartbeat interval within which Kafka's workers get their assignments. */
    private static final Duration LEAD_IN = Duration.ofSeconds(1);

    AckLoad(int workers) {
        this(workers, QueueClient.Order.OLDEST_FIRST);
    }

    @Override
    public Measure measure() {
        return Measure.THROUGHPUT;
    }

    @Override
    public boolean needsQueueClient() {
        return true;
    }

    @Override
    public Sample run(Turn turn) throws IOException, InterruptedException {
        long messages = turn.budget().storedMessages(BYTES);
        String topic = turn.topics().backlog(PublishMode.JOBS, traffic(), messages, BYTES);
        SampledRate rate = new SampledRate(LEAD_IN, turn.budget().measured());
        long cpuNanos = 0;
        long acks = 0;
        while (!rate.isComplete()) {
            Acknowledgements confirmed = new Acknowledgements();
            try (Closeable _ = ((QueueClient) turn.client())
                    .work(topic, turn.topics().newName(), workers, order, Deliveries.IGNORED, confirmed)) {
                confirmed.await(EDGE_MESSAGES, TIMEOUT);
                long cpuBefore = turn.serverCpu().nanos();
                long before = confirmed.count();
                sample(confirmed, messages - EDGE_MESSAGES, rate);
                acks += confirmed.count() - before;
                cpuNanos += turn.serverCpu().nanos() - cpuBefore;
            }
        }
        return Sample.of(List.of(rate.perSecond()), cpuNanos, acks);
    }

    private static void sample(Acknowledgements confirmed, long countMax, SampledRate rate)
            throws IOException, InterruptedException {
        long count = confirmed.count();
        long nanos = System.nanoTime();
        while (count < countMax && !rate.isComplete()) {
            Thread.sleep(SAMPLE_MILLIS);
            confirmed.check();
            long more = confirmed.count() - count;
            long passed = System.nanoTime() - nanos;
            rate.add(more, passed);
            count += more;
            nanos += passed;
        }
    }
}
