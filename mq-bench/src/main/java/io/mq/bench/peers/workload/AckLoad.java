package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.QueueClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Measures how many acks per second the broker confirms. A group of workers reads a backlog and acks each message
 * without processing it. If the backlog runs out before the measurement ends, a new group reads it again.
 */
final class AckLoad implements Load {

    private static final int BYTES = 100;
    private static final long SAMPLE_MILLIS = 10;

    /**
     * The number of messages that are not measured at the start and at the end of each pass over the backlog. At those
     * times, workers are still joining or are running out of work.
     */
    private static final long EDGE_MESSAGES = 50_000;

    private final int workers;

    AckLoad(int workers) {
        this.workers = workers;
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
    @SuppressWarnings("try") // The workers run in the background until they are closed.
    public List<Double> run(BrokerClient client, String topic, MeasurementBudget budget)
            throws IOException, InterruptedException {
        long messages = budget.storedMessages(BYTES);
        ConsumeLoad.store(client, topic, PublishMode.JOBS, messages, BYTES);
        SampledRate rate = new SampledRate(budget.warmUp(), budget.measured());
        for (int pass = 0; !rate.isComplete(); pass++) {
            Acknowledgements confirmed = new Acknowledgements();
            try (Closeable group =
                    ((QueueClient) client).work(topic, topic + "-" + pass, workers, Deliveries.IGNORED, confirmed)) {
                confirmed.await(EDGE_MESSAGES, TIMEOUT);
                sample(confirmed, messages - EDGE_MESSAGES, rate);
            }
        }
        return List.of(rate.perSecond());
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
