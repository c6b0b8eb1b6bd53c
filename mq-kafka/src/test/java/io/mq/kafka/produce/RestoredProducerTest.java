package io.mq.kafka.produce;

import static io.mq.kafka.record.DataRequests.idempotent;
import static io.mq.kafka.record.DataRequests.produce;
import static io.mq.kafka.record.DataRequests.topic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.backup.SnapshotJobs;
import io.mq.core.file.NioDisk;
import io.mq.core.offline.SnapshotRestore.Mode;
import io.mq.kafka.TestKafka;
import io.mq.kafka.record.DataRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotent producers that keep running while their node is restored from a snapshot. */
class RestoredProducerTest {

    @TempDir
    private Path store;

    private TestKafka kafka;
    private String topic;

    @BeforeEach
    void start() throws IOException {
        kafka = TestKafka.with("mq.store.url=file:" + store);
        kafka.start();
        topic = topic(kafka);
    }

    @AfterEach
    void stop() throws Exception {
        kafka.delete();
    }

    private void snapshot() {
        var snapshots = kafka.broker().snapshots();
        SnapshotJobs.finished(snapshots, snapshots.create(false));
    }

    private long send(KafkaProducer<byte[], byte[]> producer, String value) throws Exception {
        return producer.send(new ProducerRecord<>(topic, value.getBytes(UTF_8)))
                .get()
                .offset();
    }

    private PartitionProduceResponse send(int sequence, String value) {
        return produce(kafka.connect(), topic, idempotent(7, 0, sequence, value));
    }

    @Test
    void javaProducersContinueAndEachNewRecordIsStoredOnce() throws Exception {
        var known = kafka.producer();
        send(known, "saved");
        snapshot();
        var unknown = kafka.producer();
        send(known, "lost");
        send(unknown, "lost");

        kafka.restore(Mode.VERIFIED);

        assertThat(send(kafka.producer(), "new")).isOne();
        send(known, "known");
        send(unknown, "unknown");
        assertThat(DataRequests.values(kafka, topic)).containsExactly("saved", "new", "known", "unknown");
    }

    @Test
    void sequenceNumbersContinueFromTheSnapshot() throws IOException {
        send(0, "saved");
        snapshot();
        send(1, "retried");

        kafka.restore(Mode.VERIFIED);

        assertThat(send(2, "after a gap").errorCode()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
        assertThat(send(0, "saved").baseOffset()).isZero();
        assertThat(send(1, "retried").baseOffset()).isOne();
        assertThat(DataRequests.values(kafka, topic)).containsExactly("saved", "retried");
    }

    @Test
    void retryOfABatchThatTheSnapshotHasLostIsStoredAgain() throws IOException {
        send(0, "retried");
        snapshot();
        try (Stream<Path> files = Files.walk(store)) {
            new NioDisk()
                    .deleteTree(files.filter(path -> path.endsWith("backup/1/0"))
                            .findAny()
                            .orElseThrow());
        }

        kafka.restore(Mode.ALLOW_LOSS);

        assertThat(send(0, "retried").baseOffset()).isOne();
    }
}
