package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.grpc.flow.OpenCalls;
import io.mq.grpc.transport.ConnectionLimit;
import io.mq.grpc.wire.RequestAddress;
import io.mq.grpc.wire.RequestElements;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.FetchRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.SettleRequest;
import io.mq.proto.Settlement;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls that are individually within the limits, but together need more memory than the node has. */
class MemoryBudgetTest {

    /** With this heap size, the budget for unsent responses is 4 MiB. */
    @RegisterExtension
    final ServerFixture server = ServerFixture.with().withHeapBytes(16 << 20);

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 1);
    }

    private MemoryAccount account(Share share) {
        return server.broker().memory().account(share);
    }

    private static void call(RawHttp2 client, int number, String method, Message request) throws IOException {
        client.beginCall(2 * number + 1, "mq.MessageQueueService/" + method);
        client.request(2 * number + 1, request);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Subscribe", "Fetch"})
    @Tag("slow")
    void stalledCallsAreResetAndActiveSubscriberReceivesAllMessages(String method) throws Exception {
        server.fill("t", 4, 60_000);
        Message request = method.equals("Fetch")
                ? FetchRequest.newBuilder().setTopic("t").setBytesMax(64_000).build()
                : Requests.reader("t");
        MemoryAccount buffers = account(Share.GRPC_BUFFERS);
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int i = 0; i < 200; i++) {
                call(client, i, method, request);
                client.endRequest(2 * i + 1);
            }

            assertThat(client.await(RawHttp2.RST_STREAM).orElseThrow().error()).isEqualTo(RawHttp2.ENHANCE_YOUR_CALM);
            assertThat(server.subscribe(Requests.reader("t")).await(4)).hasSize(4);
            await().until(() -> buffers.used() <= buffers.limit());
        }
        await().until(() -> buffers.used() == 0);
    }

    @Test
    void manyStalledStreamsAreChargedBelowDefaultReadyThreshold() throws Exception {
        MemoryAccount buffers = account(Share.GRPC_BUFFERS);
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int i = 0; i < 200; i++) {
                call(client, i, "Subscribe", Requests.reader("t"));
                client.endRequest(2 * i + 1);
            }
            client.ping();
            client.awaitPong();

            // Each stream buffers less than gRPC's ready threshold of 32 KiB, but together the streams exceed the
            // budget for unsent responses.
            server.fill("t", 25, 1000);

            await().until(() -> buffers.used() > buffers.limit() / 4);
        }
        await().until(() -> buffers.used() == 0);
    }

    @Test
    void fanOutBeyondTheBuffersReachesEverySubscriber() throws Exception {
        var subscribers = Stream.generate(() -> server.subscribe(Requests.reader("t")))
                .limit(300)
                .toList();
        server.fill("t", 1, 60_000);
        subscribers.forEach(subscriber -> subscriber.await(1));

        server.fill("t", 3, 60_000);

        assertThat(subscribers)
                .allSatisfy(subscriber -> assertThat(subscriber.await(4)).hasSize(4));
    }

    @Test
    void lowConnectionMemoryRejectsConsumersButNotProducers() {
        MemoryAccount connections = account(Share.CONNECTIONS);
        connections.charge(connections.limit() / 4 * 3);

        assertThatCall(() -> server.queue()
                        .fetch(FetchRequest.newBuilder().setTopic("t").build()))
                .hasCode(Code.RESOURCE_EXHAUSTED)
                .hasReason(Reason.BROKER_BUSY);
        assertThat(server.publish("t", "m").getOffset()).isZero();
    }

    @Test
    void connectionsAndCallsAreChargedWhileTheyAreOpen() throws IOException {
        MemoryAccount connections = account(Share.CONNECTIONS);
        await().until(() -> connections.used() == ConnectionLimit.CONNECTION_BYTES);
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int i = 0; i < 10; i++) {
                client.beginCall(2 * i + 1, "mq.MessageQueueService/Publish");
            }
            await().until(() -> connections.used() == 2 * ConnectionLimit.CONNECTION_BYTES + 10 * OpenCalls.CALL_BYTES);
        }
        await().until(() -> connections.used() == ConnectionLimit.CONNECTION_BYTES);
    }

    @Test
    void unaryRequestIsChargedUntilHalfClose() throws IOException {
        try (RawHttp2 client = RawHttp2.connect(server.address()).awaitSettings()) {
            call(client, 0, "Publish", Requests.message("t", new byte[50_000]).build());
            client.ping();
            client.awaitPong();
            assertThat(account(Share.GRPC_REQUESTS).used()).isGreaterThan(50_000);

            client.endRequest(1);

            await().until(() -> account(Share.GRPC_REQUESTS).used() == 0);
        }
    }

    @Test
    void largePublishesWaitForTheJournalInsteadOfBeingRefused() throws Exception {
        MemoryAccount journal = account(Share.JOURNAL);
        MemoryAccount requests = account(Share.GRPC_REQUESTS);
        PublishRequest request = Requests.message("t", new byte[1_000_000]).build();
        int bytes = request.getSerializedSize();
        List<Future<PublishResponse>> calls = new ArrayList<>();
        server.disk().holdFsyncs();
        while ((calls.size() + 1L) * bytes <= journal.limit() / 2) {
            calls.add(server.futures().publish(request));
            await().until(() -> journal.used() > calls.size() * 1_000_000L);
        }
        // This leaves too little of the journal's memory budget for another request.
        journal.charge(journal.limit() / 2);

        Future<PublishResponse> cancelled = server.futures().publish(request);
        calls.add(server.futures().publish(request));
        await().until(() -> requests.used() == 2L * bytes);
        cancelled.cancel(true);
        await().until(() -> requests.used() == bytes);
        journal.release(journal.limit() / 2);
        server.disk().releaseFsyncs();

        for (Future<PublishResponse> call : calls) {
            assertThat(call.get().getMessageId()).isNotEmpty();
        }
        assertThat(server.publish("t", "next").getOffset()).isEqualTo(calls.size());
        assertThat(requests.used()).isZero();
        assertThat(journal.refusals()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void requestWithTooManyElementsIsRefusedBeforeItIsParsed(String compression) {
        SettleRequest request = SettleRequest.newBuilder()
                .addAllSettlements(Collections.nCopies(RequestElements.MAX + 1, Settlement.getDefaultInstance()))
                .build();

        assertThatCall(() -> server.queue().withCompression(compression).settle(request))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasText("more than 131072 fields and list elements");
    }

    /** Returns one unknown field of the wire type "group", which contains too many elements. */
    private static UnknownFieldSet largeGroup() {
        UnknownFieldSet.Builder content = UnknownFieldSet.newBuilder();
        for (int i = 0; i <= RequestElements.MAX; i++) {
            content.mergeVarintField(1, 0);
        }
        return UnknownFieldSet.newBuilder()
                .addField(
                        99,
                        UnknownFieldSet.Field.newBuilder()
                                .addGroup(content.build())
                                .build())
                .build();
    }

    @Test
    void elementsInAnUnknownGroupAreCounted() {
        TransactRequest request =
                TransactRequest.newBuilder().setUnknownFields(largeGroup()).build();

        assertThatCall(() -> server.queue().transact(request)).hasText("more than 131072 fields and list elements");
    }

    @Test
    void routingDoesNotParseARequestWithTooManyElements() {
        TransactRequest transact = TransactRequest.newBuilder()
                .addOffsets(TransactionOffset.newBuilder().setConsumerGroup("g").setUnknownFields(largeGroup()))
                .build();
        ConsumeRequest consume = ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder()
                        .setAckMode(AckMode.QUEUE)
                        .addAllTopics(Collections.nCopies(RequestElements.MAX, "t")))
                .build();
        String method = MessageQueueServiceGrpc.getTransactMethod().getFullMethodName();

        assertThat(RequestAddress.of(method, transact.toByteArray()).group()).isEmpty();
        assertThat(RequestAddress.beginsQueueStream(consume.toByteArray())).isFalse();
    }
}
