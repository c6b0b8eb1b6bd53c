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

/** Workers of a queue group, each with a client of its own. */
final class QueueWorkers implements Closeable {

    private final List<MqClient> clients;

    QueueWorkers(List<MqClient> clients) {
        this.clients = clients;
    }

    void start(String topic, String group, Deliveries deliveries, Acknowledgements confirmed) {
        WorkerConfig config = WorkerConfig.group(group, topic)
                .prefetch(QueueClient.PREFETCH)
                .settlementListener((message, state, failure) -> confirmed.answered(failure))
                .build();
        // The first workers would otherwise be through the backlog before the last have connected.
        CountDownLatch allThere = new CountDownLatch(1);
        for (MqClient client : clients) {
            QueueWorker worker = client.worker(config, message -> {
                allThere.await();
                deliveries.delivered(message.payload().slice().getLong(0));
            });
            var unused = worker.ended().exceptionally(failure -> {
                confirmed.failed(failure);
                return null;
            });
        }
        allThere.countDown();
    }

    /** Closes all at once, since those that are left would keep the machine busy. */
    @Override
    public void close() {
        clients.stream()
                .map(client -> CompletableFuture.runAsync(client::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
