package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.QueueClient;
import io.mq.client.MqClient;
import io.mq.client.QueueWorker;
import io.mq.client.WorkerConfig;
import java.io.Closeable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** The workers of an mq queue group, each with its own client. */
record QueueWorkers(List<MqClient> clients) implements Closeable {

    void start(String topic, String group, QueueClient.Order order, Deliveries deliveries, Acknowledgements confirmed) {
        WorkerConfig config = WorkerConfig.group(group, topic)
                .prefetch(QueueClient.PREFETCH)
                .priorityOrder(order == QueueClient.Order.PRIORITY)
                .settlementListener((message, state, failure) -> confirmed.completed(failure))
                .build();
        // Hold back processing until all workers have started. Otherwise the first workers would drain the backlog
        // alone.
        CountDownLatch allThere = new CountDownLatch(1);
        for (MqClient client : clients) {
            QueueWorker worker = client.worker(config, message -> {
                allThere.await();
                deliveries.delivered(message.payload().slice().getLong(0));
            });
            var _ = worker.ended().exceptionally(failure -> {
                confirmed.failed(failure);
                return null;
            });
        }
        allThere.countDown();
    }

    /**
     * Closes all clients in parallel. If they were closed one by one, the remaining workers would keep running and slow
     * down the shutdown.
     */
    @Override
    public void close() {
        clients.stream()
                .map(client -> CompletableFuture.runAsync(client::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
