package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestUsers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rule that denies {@code seek} must not disturb a consumer that only reads forward. */
class DeniedSeekTest {

    private static final int MESSAGES = 20;

    @RegisterExtension
    final TestKafka kafka = TestKafka.with("mq.access.sign-in=required");

    private final List<Long> read = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void overlappingCommitsAndANewOwnerAreNoRewinds(String protocol) {
        kafka.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
        TestUsers.addUser(kafka, "app", "consumer");
        TestUsers.put(kafka, new AccessRule(false, Subject.user("app"), Permission.parse("seek group:*")).toEntry());

        publishAndConsume(protocol);
        publishAndConsume(protocol);

        assertThat(read).isEqualTo(LongStream.range(0, 2 * MESSAGES).boxed().toList());
        assertThat(kafka.audited()).noneMatch(event -> event.action().equals("seek"));
    }

    private void publishAndConsume(String protocol) {
        for (int i = 0; i < MESSAGES; i++) {
            kafka.broker()
                    .publisher()
                    .publish(BrokerFixture.request("t", Records.record("m")))
                    .join();
        }
        int expected = read.size() + MESSAGES;
        try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(
                "group.id=g",
                "group.protocol=" + protocol,
                "auto.offset.reset=earliest",
                "enable.auto.commit=false",
                "max.poll.records=1",
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=app password=%s;"
                        .formatted(TestUsers.PASSWORD))) {
            consumer.subscribe(List.of("t"));
            await().atMost(TestKafka.TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofNanos(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> {
                            read.add(record.offset());
                            consumer.commitAsync();
                        });
                        return read.size() >= expected;
                    });
            consumer.commitSync();
        }
    }
}
