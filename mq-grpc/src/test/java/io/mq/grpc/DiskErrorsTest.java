package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionOffset;
import io.mq.proto.TransactionPublish;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the errors that clients receive when stored data is corrupt or the disk is nearly full. */
class DiskErrorsTest {

    /** The tail cache is disabled, so all reads go to the disk. */
    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.delivery.tail-bytes-max=0");

    /** This server requires more free space than the disk has. */
    @RegisterExtension
    final ServerFixture full = ServerFixture.with("mq.storage.free-bytes-min=1024GiB");

    @Test
    void checksumMismatchEndsSubscriptionWithDataLoss() throws IOException {
        server.createTopic("t", 1);
        for (String payload : new String[] {"sound", "damaged", "behind it"}) {
            server.publish("t", payload);
        }
        overwrite("damaged", "DAMAGED");

        SubscribeClient tail = server.subscribe(Requests.reader("t"));

        assertThatEnd(tail.awaitEnd()).hasCode(Code.DATA_LOSS).hasReason(Reason.CORRUPT_DATA);
        assertThat(tail.texts()).doesNotContain("DAMAGED", "damaged", "behind it");
    }

    @Test
    void fullDiskRefusesOnlyTransactionsThatPublish() {
        full.createTopic("t", 1);
        TransactRequest.Builder request = TransactRequest.newBuilder()
                .addOffsets(TransactionOffset.newBuilder().setTopic("t").setConsumerGroup("g"));
        full.queue().transact(request.build());

        request.addPublishes(TransactionPublish.newBuilder().setTopic("t").setBatch(ProducedBatches.of("x")));
        assertThatCall(() -> full.queue().transact(request.build())).hasReason(Reason.DISK_FULL);
    }

    private void overwrite(String stored, String with) throws IOException {
        Path segment;
        try (Stream<Path> files = Files.walk(server.directory().resolve("shards"))) {
            segment = files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
        int at = new String(Files.readAllBytes(segment), StandardCharsets.ISO_8859_1).indexOf(stored);
        assertThat(at).isPositive();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(at);
            file.writeBytes(with);
        }
    }

    @Test
    void lowDiskSpaceRejectsPublishesButAllowsCommitsAndSubscriptions() {
        full.createTopic("t", 1);

        assertThatCall(() -> full.publish("t", "x"))
                .hasCode(Code.RESOURCE_EXHAUSTED)
                .hasReason(Reason.DISK_FULL)
                .hasRetryInfo();
        assertThatCode(() -> full.queue().commitOffset(Requests.commit("t", "g", 0, 0)))
                .doesNotThrowAnyException();
        assertThat(full.subscribe(Requests.reader("t")).end()).isEmpty();
    }
}
