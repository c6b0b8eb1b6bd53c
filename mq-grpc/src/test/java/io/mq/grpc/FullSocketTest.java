package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.proto.FetchRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that an ended call frees its memory even if the socket is too full to send the status or the stream reset. */
@Tag("slow")
class FullSocketTest {

    /** The message size. It exceeds the TCP buffers, and the server has memory for only one such message. */
    private static final int LARGE_BYTES = 7 << 20;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with(
            "mq.limits.message-bytes-max=8MiB",
            "mq.limits.in-flight-bytes-max=8MiB",
            "mq.journal.file-bytes=32MiB",
            "mq.grpc.keepalive-time=10m",
            "mq.grpc.calls-per-connection-max=2");

    private RawHttp2 client;
    private int lastStream = -1;

    @BeforeEach
    void connect() throws Exception {
        server.createTopic("t", 1);
        server.fill("t", 1, LARGE_BYTES);
        client = RawHttp2.connect(server.address()).awaitSettings().withLargeWindows();
        // This call stays open, so the connection's limit leaves room for only one more call.
        begin("Publish", Map.of());
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    @Test
    void resetCallFreesMemoryForWaitingSubscriber() throws IOException {
        fillSocket();

        assertThat(server.subscribe(Requests.reader("t")).await(1)).hasSize(1);

        awaitClosedStream();
        assertThat(client.await(RawHttp2.RST_STREAM).orElseThrow().error()).isEqualTo(RawHttp2.ENHANCE_YOUR_CALM);
    }

    @Test
    void expiredCallDiscardsItsResponse() throws IOException {
        call(
                "Fetch",
                Map.of("grpc-timeout", "2S"),
                FetchRequest.newBuilder().setTopic("t").build());

        awaitClosedStream();
    }

    @Test
    void refusedCallDiscardsItsPartialRequest() throws IOException {
        fillSocket();
        MemoryAccount requests = server.broker().memory().account(Share.GRPC_REQUESTS);
        requests.charge(requests.limit());

        client.data(
                1, ByteBuffer.allocate(60_000).put((byte) 0).putInt(LARGE_BYTES).array());
        await().until(() -> requests.refusals() == 1);
        requests.release(requests.limit());

        awaitClosedStream();
    }

    private void fillSocket() throws IOException {
        call("Subscribe", Map.of(), Requests.reader("t"));
        assertThat(client.await(RawHttp2.DATA)).isPresent();
        // A status could still get through while the kernel is growing its buffers.
        AtomicInteger unread = new AtomicInteger();
        await().during(Duration.ofMillis(500)).until(() -> unread.getAndSet(client.unreadBytes()) == unread.get());
    }

    /**
     * Waits until Netty has closed a stream and freed its data. The connection is at its stream limit, so this method
     * detects the close by retrying until Netty accepts a new stream.
     */
    private void awaitClosedStream() {
        // The client cannot read the server's response, because reading would drain the socket. Observe the server
        // instead. Fill the memory budget, so that mq refuses every call that gets past Netty's stream limit. A refusal
        // then proves that Netty accepted a new stream.
        MemoryAccount connections = server.broker().memory().account(Share.CONNECTIONS);
        connections.charge(connections.limit());
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            begin("Publish", Map.of());
            return connections.refusals() > 0;
        });
    }

    private void begin(String method, Map<String, String> metadata) throws IOException {
        lastStream += 2;
        client.beginCall(lastStream, "mq.MessageQueueService/" + method, metadata);
    }

    private void call(String method, Map<String, String> metadata, Message request) throws IOException {
        begin(method, metadata);
        client.ping();
        client.awaitPong();
        client.request(lastStream, request);
        client.endRequest(lastStream);
    }
}
