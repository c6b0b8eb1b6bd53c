import io.mq.batch.Compression;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import java.time.Duration;
import java.util.List;

/** Publishes a message to the node at the given address, consumes the message in a group, and prints it. */
class Shop {
    public static void main(String[] addresses) throws Exception {
        try (MqClient client = MqClient.forAddresses(List.of(addresses)).build()) {
            client.admin().createTopic("shop", 1).join();
            ProducerConfig compressed = ProducerConfig.builder("shop").compression(Compression.ZSTD).build();
            try (Producer producer = client.producer(compressed);
                    Consumer consumer = client.consumer(ConsumerConfig.group("till", "shop").build())) {
                producer.send(Message.of("order 1")).join();
                System.out.println(consumer.poll(Duration.ofMinutes(1)).get(0).payloadText());
            }
        }
    }
}
