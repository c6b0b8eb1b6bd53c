package io.mq.bench.state;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.server.Endpoint;
import io.mq.client.Admin;
import io.mq.client.LeasedMessage;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.QueueFigures;
import io.mq.client.SettleException;
import io.mq.client.WorkerConfig;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** Measures the cost of a queue group's state in its worst case, when only every second message is acknowledged. */
@Command(
        name = "queue-state",
        description = {
            "Measure a queue group that has acknowledged every second message and nacked the rest"
                    + " with a one-hour delay.",
            "Reports state size, heap use, checkpoints, and the restart time after kill -9."
        },
        sortOptions = false)
public final class QueueStateCommand extends StateCommand {

    private static final String GROUP = "gaps";
    private static final int PREFETCH = 2000;

    public QueueStateCommand() {
        super(1_000_000);
    }

    @Override
    void fill(Endpoint server, int count) throws IOException, InterruptedException {
        try (MqClient client = server.client();
                Producer producer = client.producer(TOPIC)) {
            Acknowledgements stored = new Acknowledgements();
            Message message = Message.of(new byte[BYTES]);
            for (int i = 0; i < count; i++) {
                producer.send(message, (published, failure) -> stored.completed(failure));
            }
            stored.await(count, FILL_TIMEOUT);
            Acknowledgements settled = new Acknowledgements();
            client.worker(
                    WorkerConfig.group(GROUP, TOPIC)
                            .prefetch(PREFETCH)
                            .settlementListener((leased, state, failure) -> settled.completed(failure))
                            .build(),
                    QueueStateCommand::settle);
            settled.await(count, FILL_TIMEOUT);
        }
    }

    private static void settle(LeasedMessage message) {
        if (message.offset() % 2 == 0) {
            throw SettleException.nack(DELAY, "");
        }
    }

    @Override
    Map<String, Object> count(Admin admin, int count) throws IOException {
        QueueFigures queue = admin.queue(TOPIC, GROUP).figures().join().orElseThrow();
        if (queue.acknowledged() != count / 2 || queue.delayed() != count - count / 2 || queue.ready() != 0) {
            throw new IOException("half of %,d messages were acknowledged and half delayed, but the server has %s"
                    .formatted(count, queue));
        }
        return Map.of(
                "acknowledged", queue.acknowledged(), "delayed", queue.delayed(), "state_bytes", queue.stateBytes());
    }
}
