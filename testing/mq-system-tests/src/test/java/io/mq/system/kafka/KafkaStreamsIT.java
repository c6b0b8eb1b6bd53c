package io.mq.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams, with its internal repartition and changelog topics. */
class KafkaStreamsIT extends WithKafka {

    @Test
    void countContinuesFromItsChangelogWithoutLocalState(@TempDir Path directory) throws Exception {
        createTopic(name, 2);
        send("to be or not to be");
        count(directory.resolve("first"), Map.of("to", 2L, "be", 2L, "or", 1L, "not", 1L));

        send("be quick");

        count(directory.resolve("second"), Map.of("be", 3L, "quick", 1L));
    }

    /** Runs a word count until its updates are exactly the expected ones. */
    private void count(Path stateDirectory, Map<String, Long> expected) {
        Map<String, Long> updates = new ConcurrentHashMap<>();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(name, Consumed.with(Serdes.String(), Serdes.String()))
                .flatMapValues(line -> List.of(line.split(" ")))
                .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .foreach(updates::put);
        StreamsConfig config = new StreamsConfig(settings(
                Map.of("application.id", name, "state.dir", stateDirectory.toString(), "commit.interval.ms", 100)));
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        try {
            streams.start();
            eventually().untilAsserted(() -> assertThat(updates).isEqualTo(expected));
        } finally {
            // By default, a closed instance remains a member until its session expires.
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        }
    }
}
