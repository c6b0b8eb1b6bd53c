package spring;

import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.messaging.handler.annotation.SendTo;

/** Copies the topic {@code numbers} to the topic {@code spring} with Spring Kafka. */
@SpringBootApplication
public class Relay {
    public static void main(String[] arguments) {
        new SpringApplicationBuilder(Relay.class)
                .properties(Map.of(
                        "spring.kafka.bootstrap-servers",
                        arguments[0],
                        "spring.kafka.consumer.auto-offset-reset",
                        "earliest"))
                .run();
    }

    @Bean
    NewTopic output() {
        return TopicBuilder.name("spring").partitions(3).build();
    }

    @KafkaListener(id = "spring", topics = "numbers", concurrency = "2")
    @SendTo("spring")
    String copy(String number) {
        return number;
    }
}
