package client3;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies the topic {@code numbers} to the topic {@code client3} with a 3.x Java client. */
public final class Relay {
    private Relay() {}

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", arguments[0], "group.id", "client3", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("numbers"));
            while (true) {
                List<Future<?>> sends = new ArrayList<>();
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    sends.add(producer.send(new ProducerRecord<>("client3", record.value())));
                }
                // The next poll may commit these records.
                for (Future<?> send : sends) {
                    send.get();
                }
            }
        }
    }
}
