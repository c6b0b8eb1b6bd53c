package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Publisher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Provides the topics for all turns of one broker. */
public final class Topics {

    private final BrokerClient client;
    private final Set<String> backlogs = new HashSet<>();
    private final List<String> temporary = new ArrayList<>();
    private int names;

    public Topics(BrokerClient client) {
        this.client = client;
    }

    /** Returns an unused name for a topic or group. */
    String newName() {
        return "bench-" + names++;
    }

    /** Creates an empty topic that lasts until {@link #deleteTemporary}. */
    String createTemporary() throws IOException {
        String topic = newName();
        client.createTopic(topic);
        temporary.add(topic);
        return topic;
    }

    void deleteTemporary() throws IOException {
        for (String topic : temporary) {
            client.deleteTopic(topic);
        }
        temporary.clear();
    }

    /** Returns a topic with the given messages, which is filled on first use. */
    String backlog(PublishMode mode, long messages, int bytes) throws IOException, InterruptedException {
        String topic = "backlog-" + mode + "-" + messages + "-" + bytes;
        if (backlogs.add(topic)) {
            client.createTopic(topic);
            Acknowledgements acknowledgements = new Acknowledgements();
            byte[] payload = Payloads.random(bytes);
            try (Publisher publisher = client.publisher(topic, mode, acknowledgements)) {
                for (long i = 0; i < messages; i++) {
                    publisher.publish(payload);
                }
                acknowledgements.await(messages, Load.TIMEOUT);
            }
        }
        return topic;
    }
}
