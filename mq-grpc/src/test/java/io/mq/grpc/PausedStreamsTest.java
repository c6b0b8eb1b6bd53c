package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the memory of requests that a client sends while the server does not read its stream. */
class PausedStreamsTest {

    private static final int FRAME_BYTES = 20_000;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private MemoryAccount requests;
    private MemoryAccount journal;

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 1);
        requests = server.broker().memory().account(Share.GRPC_REQUESTS);
        journal = server.broker().memory().account(Share.JOURNAL);
    }

    private PublishStreamClient open() throws InterruptedException {
        var stream = PublishStreamClient.open(MessageQueueServiceGrpc.newStub(server.newChannel(channel -> {})));
        stream.init("t", 0);
        return stream;
    }

    private static void send(PublishStreamClient stream, int frames) {
        for (int i = 0; i < frames; i++) {
            stream.send(0, ProducedBatches.of("x".repeat(FRAME_BYTES)));
        }
    }

    private static void assertWritten(PublishStreamClient stream, int frames) throws InterruptedException {
        for (int i = 0; i < frames; i++) {
            assertThat(stream.nextResult().hasWritten()).isTrue();
        }
    }

    private void pauseStreams() {
        journal.charge(journal.limit() / 2);
    }

    private void resumeStreams() {
        journal.release(journal.limit() / 2);
    }

    @Test
    void unreadFramesAreChargedUntilTheyAreRead() throws Exception {
        PublishStreamClient stream = open();
        pauseStreams();
        send(stream, 40);
        await().until(() -> requests.used() >= 39 * FRAME_BYTES);

        resumeStreams();

        assertWritten(stream, 40);
        assertThat(requests.used()).isZero();
    }

    @Test
    void streamWhoseUnreadFramesExceedTheShareIsEnded() throws Exception {
        PublishStreamClient stream = open();
        pauseStreams();
        requests.charge(requests.limit() - 10 * FRAME_BYTES);

        send(stream, 40);

        assertThat(stream.awaitFailure()).hasMessageContainingAll("RESOURCE_EXHAUSTED", "'grpc-requests'");
        assertThat(server.publish("t", "small").getMessageId()).isNotEmpty();
    }

    @Test
    void windowShrinksWhileTheShareIsHalfFull() throws Exception {
        PublishStreamClient stream = open();
        requests.charge(requests.limit() / 2);
        // Use up the stream's initial HTTP/2 receive window, so that the smaller window takes effect.
        for (int i = 0; i < 60; i++) {
            send(stream, 1);
            assertWritten(stream, 1);
        }
        pauseStreams();
        requests.charge(requests.limit() / 2 - 10 * FRAME_BYTES);

        send(stream, 40);
        await().until(() -> requests.used() > requests.limit() - 10 * FRAME_BYTES);
        server.publish("t", "gives the frames time to arrive");
        resumeStreams();

        assertWritten(stream, 40);
    }

    @Test
    void bufferedFramesDoNotKeepTheSocketsReadBuffers() throws Exception {
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            client.beginCall(1, "mq.MessageQueueService/Publish");
            client.data(1, ByteBuffer.allocate(5).put((byte) 0).putInt(100_000).array());
            long before = directBytes();

            for (int i = 0; i < 8000; i++) {
                client.data(1, new byte[1]);
                client.filler();
            }

            await().atMost(Duration.ofMinutes(1)).until(() -> requests.used() >= 8000);
            assertThat(directBytes() - before).isLessThan(24 << 20);
        }
    }

    /** Depending on the JVM's options, either Netty or the JDK counts Netty's buffers. */
    private static long directBytes() {
        return PlatformDependent.usedDirectMemory()
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    @Test
    void consumerThatIsEndedForMemoryLeavesItsGroup() throws Exception {
        ConsumeInit.Builder init = ConsumeInit.newBuilder().addTopics("t").setConsumerGroup("g");
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            client.beginCall(1, "mq.MessageQueueService/Consume");
            client.request(1, ConsumeRequest.newBuilder().setInit(init).build());
            await().until(() -> members() == 1);
            requests.charge(requests.limit());

            client.data(
                    1, ByteBuffer.allocate(60_000).put((byte) 0).putInt(100_000).array());

            await().until(() -> members() == 0);
        }
    }

    private int members() {
        return server.groupOrEmpty("g").getMembersCount();
    }
}
