package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.Status.Code;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the memory budget for requests that stall after being partially sent. */
class InboundBudgetTest {

    private static final int STREAMS = 40;
    private static final int PIECE = 60_000;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.limits.in-flight-bytes-max=1MiB");

    /** Returns the start of a request whose declared length is one million bytes. */
    private static byte[] beginning() {
        return ByteBuffer.allocate(PIECE).put((byte) 0).putInt(1_000_000).array();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Publish", "PublishStream", "PublishBatch"})
    void callsExceedingBudgetAreEndedWhileOthersSucceed(String method) throws IOException {
        server.createTopic("t", 1);
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int i = 0; i < STREAMS; i++) {
                int stream = 2 * i + 1;
                client.beginCall(stream, "mq.MessageQueueService/" + method);
                client.data(stream, beginning());
                // Other calls fit in the remaining budget and succeed.
                assertThat(server.publish("t", "m" + i).getOffset()).isEqualTo(i);
            }
            // The partial requests total 2.4 MB, so the server must end calls until the rest fit in the 1 MiB budget.
            for (int ended = 0; ended < STREAMS - (1 << 20) / PIECE - 1; ended++) {
                assertThat(client.await(RawHttp2.HEADERS))
                        .as("end of call %d", ended)
                        .isPresent();
            }
        }
    }

    @Test
    void endsOnlyEnoughCallsToFreeTheNeededMemory() throws IOException {
        server.createTopic("t", 1);
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            int mayArrive = (1 << 20) / PIECE;
            for (int i = 0; i < 2 * mayArrive; i++) {
                client.beginCall(2 * i + 1, "mq.MessageQueueService/Publish");
                client.data(2 * i + 1, beginning());
            }
            for (int ended = 0; ended < mayArrive; ended++) {
                assertThat(client.await(RawHttp2.HEADERS)).isPresent();
            }
            client.ping();

            assertThat(client.awaitPong()).as("subsequent frames").doesNotContain(RawHttp2.HEADERS);
        }
    }

    @Test
    void disconnectedCallsReleaseTheirMemory() throws IOException {
        server.createTopic("t", 1);
        for (int round = 0; round < 5; round++) {
            try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
                for (int i = 0; i < 10; i++) {
                    client.beginCall(2 * i + 1, "mq.MessageQueueService/Publish");
                    client.data(2 * i + 1, beginning());
                }
            }
        }
        String large = "x".repeat(500_000);
        await().ignoreExceptionsMatching(failure -> Set.of(Code.RESOURCE_EXHAUSTED, Code.UNAVAILABLE)
                        .contains(Status.fromThrowable(failure).getCode()))
                .until(() -> server.publish("t", large).getOffset() >= 0);
        for (int i = 0; i < 20; i++) {
            assertThat(server.publish("t", large).getMessageId()).isNotEmpty();
        }
    }
}
