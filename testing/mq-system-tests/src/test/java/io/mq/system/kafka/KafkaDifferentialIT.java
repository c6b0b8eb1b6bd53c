package io.mq.system.kafka;

import static io.mq.core.error.ExpectedErrors.type;
import static io.mq.system.kafka.WithKafka.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.SharedServer;
import io.mq.system.kafka.Operations.Outcome;
import io.mq.system.kafka.RandomOperations.Step;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same seeded requests to mq and to Apache Kafka, and compares records, offsets and error codes.
 * {@code -Dmq.test.first} and {@code -Dmq.test.scale} choose other and more seeds.
 */
@ExtendWith(SharedServer.class)
class KafkaDifferentialIT {

    private static final long FIRST_SEED = Long.getLong("mq.test.first", 1);
    private static final int SEEDS = 4 * Integer.getInteger("mq.test.scale", 1);
    private static final int STEPS = 400;

    @Test
    void mqRespondsLikeKafka(@TempDir Path directory) throws IOException {
        try (ApacheKafka server = ApacheKafka.start(directory);
                WireClient toKafka = eventually()
                        .ignoreExceptionsMatching(type(SocketException.class))
                        .until(() -> new WireClient(server.address()), Objects::nonNull);
                WireClient toMq = new WireClient(SharedServer.kafkaAddress())) {
            Operations kafka = new Operations(toKafka);
            Operations mq = new Operations(toMq);
            // This makes Kafka create its offsets topic.
            eventually().until(() -> kafka.findCoordinator("any").isSuccess());
            Map<Errors, Integer> outcomes = new TreeMap<>();

            List<String> differences = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                    .mapToObj(seed -> findDifference(seed, kafka, mq, outcomes))
                    .flatMap(Optional::stream)
                    .toList();

            System.out.println("equal outcomes: " + outcomes);
            assertThat(differences).isEmpty();
            assertThat(outcomes)
                    .containsKeys(
                            Errors.OFFSET_OUT_OF_RANGE,
                            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                            Errors.INVALID_PRODUCER_EPOCH);
        }
    }

    /** Stops at the first difference, after which the brokers' states may differ too. */
    private static Optional<String> findDifference(
            long seed, Operations kafka, Operations mq, Map<Errors, Integer> outcomes) {
        RandomOperations steps = new RandomOperations(seed);
        for (int number = 1; number <= STEPS; number++) {
            Step step = steps.next();
            Outcome expected = run(step, kafka);
            Outcome found = run(step, mq);
            if (!found.equals(expected)) {
                return Optional.of("%nseed %d, step %d: %s%n  Kafka: %s%n  mq:    %s"
                        .formatted(seed, number, step.description(), expected, found));
            }
            if (expected.isSuccess()) {
                step.onSuccess().run();
            }
            outcomes.merge(expected.error(), 1, Integer::sum);
        }
        return Optional.empty();
    }

    private static Outcome run(Step step, Operations broker) {
        return eventually().pollDelay(Duration.ZERO).until(() -> step.call().apply(broker), Outcome::isFinal);
    }
}
