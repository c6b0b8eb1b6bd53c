package io.mq.system;

import static io.mq.core.error.ExpectedErrors.type;
import static io.mq.system.ExpectedStatuses.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.mq.embedded.EmbeddedBroker;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.Message;
import io.mq.proto.Settlement.Action;
import io.mq.proto.SubscribeRequest;
import io.mq.proto.TopicConfig;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose disk fills up. The tests mount a small file system, so they run only as root. */
class DiskFullIT {

    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[64 << 10]);

    @TempDir
    private Path directory;

    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(directory.resolve("disk"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", disk.toString()) == 0,
                "only root may mount a file system");
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "-l", disk.toString());
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    /**
     * Returns the server options. The server's runtime directory is a link to another file system, so that only data
     * fills the small disk.
     */
    private ServerOptions options(String freeBytesMin) throws IOException {
        Path data = disk.resolve("data");
        Path runtime = Files.createDirectories(directory.resolve("runtime"));
        Files.createDirectories(data);
        if (!Files.exists(data.resolve("runtime"))) {
            Files.createSymbolicLink(data.resolve("runtime"), runtime);
        }
        return ServerOptions.in(directory)
                .withArguments("--addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0", "--data-dir", data.toString())
                .with("mq.storage.free-bytes-min", freeBytesMin)
                .with("mq.storage.segment-bytes", "4MiB")
                .with("mq.journal.file-bytes", "4MiB")
                .with("mq.limits.message-bytes-max", "1MiB")
                .with("mq.retention.interval", "200ms")
                .with("mq.checkpoint.interval", "500ms");
    }

    private EmbeddedBroker startInProcess(String freeBytesMin) throws IOException {
        return EmbeddedBrokers.like(options(freeBytesMin))
                .dataDirectory(disk.resolve("data"))
                .start();
    }

    @Test
    void lowDiskSpaceBlocksOnlyPublishingUntilRetentionFreesSpace() throws Exception {
        try (EmbeddedBroker server = startInProcess("40MiB");
                TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("t", 1);
            TestQueue workers = new TestQueue(() -> client, "t", "workers");
            client.publish("t", PAYLOAD);
            List<Message> held = workers.receive(1);
            long stored = 1 + publishUntilRefused(client);
            // Free space may recover after a publish is refused: the node refuses a fast producer before free space
            // falls to the threshold, and checkpoints then free journal files. So keep filling the disk until free
            // space stays low.
            await().atMost(RecordingCall.SOON).during(Duration.ofSeconds(2)).until(() -> fillUpTo(25 << 20) == 0);

            assertThat(read(client, stored)).isEqualTo(stored);
            assertThat(client.calls()
                            .commitOffset(CommitOffsetRequest.newBuilder()
                                    .setTopic("t")
                                    .setConsumerGroup("g")
                                    .setOffset(stored)
                                    .build())
                            .getCommittedOffset())
                    .isEqualTo(stored);
            workers.settle(held, Action.ACK);
            workers.work(Math.toIntExact(stored - 1), Action.ACK);
            workers.assertDrained(stored, 0);
            assertThat(publishUntilRefused(client))
                    .as("messages accepted while the disk is still full")
                    .isZero();

            client.calls()
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName("t")
                            .setConfig(TopicConfig.newBuilder().setRetentionBytes(8 << 20))
                            .build());
            await().atMost(RecordingCall.SOON)
                    .ignoreExceptionsMatching(status(Code.RESOURCE_EXHAUSTED))
                    .untilAsserted(() ->
                            assertThat(client.publish("t", PAYLOAD).getOffset()).isEqualTo(stored));
        }
    }

    @Test
    void deletingATopicFreesADiskThatAnotherProgramHasFilled() throws Exception {
        try (EmbeddedBroker server = startInProcess("48MiB");
                TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("t", 1);
            client.createTopic("other", 1);
            File reserve = disk.resolve("data/reserve").toFile();
            await().atMost(RecordingCall.SOON).until(() -> reserve.length() == 12 << 20);
            await().atMost(RecordingCall.SOON)
                    .until(() -> publishUntilRefused(client) == 0 && reserve.getUsableSpace() < 70 << 20);
            // Also take the space that the node releases at first.
            await().atMost(RecordingCall.SOON)
                    .ignoreExceptionsMatching(type(IOException.class))
                    .during(Duration.ofSeconds(1))
                    .until(() -> fillUpTo(0) == 0);

            client.calls()
                    .deleteTopic(DeleteTopicRequest.newBuilder().setName("t").build());

            await().atMost(RecordingCall.SOON)
                    .ignoreExceptionsMatching(status(Code.RESOURCE_EXHAUSTED))
                    .untilAsserted(
                            () -> assertThat(client.publish("other", PAYLOAD).getOffset())
                                    .isZero());
        }
    }

    /** Fills the disk until at most {@code freeBytes} remain, and returns the number of bytes written. */
    private int fillUpTo(int freeBytes) throws IOException {
        int bytes = Math.toIntExact(Math.max(0, Files.getFileStore(disk).getUsableSpace() - freeBytes));
        Files.write(disk.resolve("ballast"), new byte[bytes], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return bytes;
    }

    @Test
    void nodeStartsOnACompletelyFullDiskWithEveryAcknowledgedMessage() throws Exception {
        Path ballast = disk.resolve("ballast");
        Files.write(ballast, new byte[60 << 20]);
        long stored;
        try (ServerProcess server = ServerProcess.start(options("0"));
                TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("t", 1);
            stored = publishUntilRefused(client);
            server.kill();
        }
        fillUpTo(0);

        try (ServerProcess server = ServerProcess.start(options("0"));
                TestClient client = new TestClient(server.grpcAddress())) {
            assertThat(read(client, stored)).isEqualTo(stored);
            client.calls()
                    .deleteTopic(DeleteTopicRequest.newBuilder().setName("t").build());
            // The topic's size varies, and so does the ballast: a checkpoint may free the journal just before the kill.
            await().atMost(RecordingCall.SOON)
                    .untilAsserted(() -> assertThat(disk.toFile().getUsableSpace())
                            .as("free bytes; the server's log:%n%s", server.errors())
                            .isGreaterThan(stored * PAYLOAD.size() - (4 << 20)));
            client.createTopic("next", 1);
            assertThat(client.publish("next", PAYLOAD).getOffset()).isZero();
        }
    }

    /** Returns the number of acknowledged messages. */
    private static long publishUntilRefused(TestClient client) {
        for (long acknowledged = 0; ; acknowledged++) {
            try {
                client.publish("t", PAYLOAD);
            } catch (StatusRuntimeException e) {
                assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                return acknowledged;
            }
        }
    }

    private static long read(TestClient client, long count) {
        Iterator<Message> messages = client.calls()
                .subscribe(SubscribeRequest.newBuilder().setTopic("t").build());
        long read = 0;
        while (read < count && messages.next().getPayload().equals(PAYLOAD)) {
            read++;
        }
        return read;
    }
}
