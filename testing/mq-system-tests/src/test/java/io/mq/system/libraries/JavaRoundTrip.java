package io.mq.system.libraries;

import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.GroupSettings;
import io.mq.client.LeasedMessage;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.Published;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.client.StartFrom;
import io.mq.client.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Uses each kind of stream once, and prints what it gets. It must use only the API of the newest release. */
public final class JavaRoundTrip {

    private static final String NAME = "java-round-trip";
    private static final Duration WAIT = Duration.ofMinutes(1);

    private JavaRoundTrip() {}

    /** @param arguments the address, the CA's file, the user and the password */
    public static void main(String[] arguments) {
        System.out.println("library " + MqClient.class.getResource("MqClient.class"));
        try (MqClient client = MqClient.forAddresses(List.of(arguments[0]))
                .tls(Path.of(arguments[1]))
                .user(arguments[2], arguments[3])
                .build()) {
            client.admin().createTopic(NAME, 1).join();
            client.admin()
                    .alterGroup(NAME, GroupSettings.QUEUE.withTimeLimit(WAIT), List.of(NAME))
                    .join();
            work(client);
            ConsumerConfig log = ConsumerConfig.group(NAME + "-log", NAME)
                    .start(StartFrom.offset(1))
                    .build();
            try (Consumer consumer = client.consumer(log)) {
                consumer.poll(WAIT).forEach(message -> System.out.println("consumed " + message.payloadText()));
            }
        }
    }

    private static void work(MqClient client) {
        try (Producer producer = client.producer(NAME);
                QueueReceiver receiver =
                        client.receiver(ReceiverConfig.group(NAME, NAME).build());
                Transaction transaction = client.transaction()) {
            Published published = producer.send(Message.of("job")).join();
            LeasedMessage job = receiver.poll(WAIT).orElseThrow();
            transaction.ack(job);
            transaction.send(NAME, Message.of("result of " + job.payloadText()));
            transaction.commit();
            System.out.println("status "
                    + client.admin()
                            .queue(NAME, NAME)
                            .status(published.id())
                            .join()
                            .state());
        }
    }
}
