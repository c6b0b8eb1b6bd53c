package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.User;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.TopicConfig;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PeekRequest;
import io.mq.proto.PingRequest;
import io.mq.proto.PingResponse;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactStreamRequest;
import io.mq.proto.TransactStreamResponse;
import io.mq.proto.TransactionOffset;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TransactStreamTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.limits.in-flight-bytes-max=1MiB");

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(leadership);

    @RegisterExtension
    final ServerFixture secured =
            ServerFixture.with("mq.access.sign-in=required").ledBy(leadership);

    private BidiStreamClient<TransactStreamRequest, TransactStreamResponse> stream;

    @BeforeEach
    void createTopicAndOpen() {
        server.createTopic("t", 1);
        open(server.calls());
    }

    private void open(MessageQueueServiceStub stub) {
        stream = new BidiStreamClient<>(true) {};
        var _ = stub.transactStream(stream);
    }

    private static TransactionPublish.Builder to(String topic, String payload) {
        return TransactionPublish.newBuilder().setTopic(topic).setBatch(ProducedBatches.of(payload));
    }

    private void send(TransactRequest.Builder request) {
        stream.send(TransactStreamRequest.newBuilder().setTransact(request).build());
    }

    private void commit(String topic, String payload) {
        send(TransactRequest.newBuilder().addPublishes(to(topic, payload)));
    }

    private List<String> stored() {
        return server.queue().peek(PeekRequest.newBuilder().setTopic("t").build()).getMessagesList().stream()
                .map(Requests::text)
                .toList();
    }

    @Test
    void pipelinedRequestsRunInOrderAndAreAllAnsweredAfterAHalfClose() throws Exception {
        stream.send(TransactStreamRequest.newBuilder()
                .setPrepare(PrepareTransactionRequest.newBuilder().setXid("x").addPublishes(to("t", "second")))
                .build());
        commit("t", "first");
        stream.send(TransactStreamRequest.newBuilder()
                .setDecide(DecideTransactionRequest.newBuilder()
                        .setXid("x")
                        .setDecision(DecideTransactionRequest.Decision.COMMIT))
                .build());
        stream.complete();

        assertThat(stream.next().hasPrepare()).isTrue();
        assertThat(stream.next().getTransact().getPublishedCount()).isOne();
        assertThat(stream.next().getDecide().getState()).isEqualTo(TransactionState.TRANSACTION_COMMITTED);
        stream.awaitEnd();
        assertThat(stored()).containsExactly("first", "second");
    }

    @Test
    void refusedRequestEndsTheStreamAndLaterOnesDoNotRun() throws Exception {
        commit("t", "before");
        commit("missing", "refused");
        commit("t", "after");

        assertThatEnd(stream.awaitFailure()).hasReason(Reason.TOPIC_NOT_FOUND);
        assertThat(stream.pending()).hasSize(1);
        assertThat(stored()).containsExactly("before");
    }

    @Test
    void offsetWithoutAGenerationIsRefused() throws Exception {
        send(TransactRequest.newBuilder()
                .addPublishes(to("t", "refused"))
                .addOffsets(TransactionOffset.newBuilder().setTopic("t").setConsumerGroup("g")));

        assertThatEnd(stream.awaitFailure()).hasFieldViolation("offsets").hasText("call Transact");
        assertThat(stored()).isEmpty();
    }

    @Test
    void emptyRequestIsRefused() throws Exception {
        stream.send(TransactStreamRequest.getDefaultInstance());

        assertThatEnd(stream.awaitFailure()).hasFieldViolation("request");
    }

    @Test
    void streamThatIsEndedToFreeMemoryDoesNotClaimThatItsRunningRequestFailed() throws Exception {
        server.disk().holdFsyncs();
        commit("t", "running");
        await().until(server.disk()::isHanging);

        try (RawHttp2 others = RawHttp2.connect(server.address()).awaitSettings()) {
            // These uploads fill the budget, and are too small to be ended themselves.
            for (int id = 1; id < 2 * 64; id += 2) {
                others.beginCall(id, "mq.MessageQueueService/Publish");
                others.data(id, ByteBuffer.allocate(16_070).putInt(1, 1_000_000).array());
            }
            others.ping();
            others.awaitPong();
            commit("t", "x".repeat(25_000));

            assertIsInterruption(stream.awaitFailure());
        }
    }

    /** The status must have no reason, because the request that waits for its fsync still takes effect. */
    private void assertIsInterruption(StatusRuntimeException end) {
        server.disk().releaseFsyncs();

        assertThat(end.getStatus().getCode()).isEqualTo(Code.UNAVAILABLE);
        assertThat(StatusMapping.fromStatus(end)).isEmpty();
        await().until(() -> stored().contains("running"));
    }

    @Test
    void forwardedStreamIsAnsweredAndRefusedByTheLeader() throws Exception {
        leadership.leads("n1", server.address());
        open(follower.calls());

        commit("t", "forwarded");
        commit("missing", "refused");

        assertThat(stream.next().hasTransact()).isTrue();
        assertThatEnd(stream.awaitFailure()).hasReason(Reason.TOPIC_NOT_FOUND);
        assertThat(stored()).containsExactly("forwarded");
    }

    @Test
    void forwarderThatIsOutOfMemoryDoesNotClaimThatTheRunningRequestFailed() throws Exception {
        leadership.leads("n1", server.address());
        open(follower.calls());
        server.disk().holdFsyncs();
        commit("t", "running");
        await().until(server.disk()::isHanging);
        MemoryAccount forwarding = follower.broker().memory().account(Share.FORWARDING);

        forwarding.charge(forwarding.limit());
        commit("t", "refused");
        StatusRuntimeException end = stream.awaitFailure();
        forwarding.release(forwarding.limit());

        assertIsInterruption(end);
    }

    @Test
    void formerLeaderAnswersTheRunningRequestAndThenEndsTheStream() throws Exception {
        leadership.thisNodeLeads();
        follower.createTopic("t", 1);
        open(follower.calls());
        follower.disk().holdFsyncs();
        commit("t", "running");
        await().until(follower.disk()::isHanging);

        leadership.leads("n1", server.address());
        follower.disk().releaseFsyncs();

        assertThat(stream.next().hasTransact()).isTrue();
        assertThatEnd(stream.awaitFailure()).hasReason(Reason.NOT_LEADER);
    }

    @Test
    void streamThatWaitedForAnElectionAnswersTheRunningRequestBeforeItsTokenExpires() throws Exception {
        leadership.thisNodeLeads();
        secured.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
        Optional<Instant> expiry = Optional.of(Instant.now().plus(Duration.ofHours(1)));
        for (AccessEntry entry : List.of(
                new User("owner", Optional.empty(), Set.of("admin"), "").toEntry(),
                AccessToken.of("mq_token", "owner", "short", Instant.EPOCH, expiry, List.of())
                        .toEntry())) {
            secured.broker().accessEntries().put(entry, Expected.ANYTHING).join();
        }
        Metadata headers = new Metadata();
        headers.put(AuthInterceptor.AUTHORIZATION, "Bearer mq_token");
        ClientInterceptor token = MetadataUtils.newAttachHeadersInterceptor(headers);
        var admin = AdminServiceGrpc.newBlockingStub(secured.channel()).withInterceptors(token);
        var _ = admin.ping(PingRequest.getDefaultInstance());
        leadership.nobodyLeads();
        open(secured.calls().withInterceptors(token));
        // The server answers this call after it has received the stream.
        var _ = admin.ping(PingRequest.getDefaultInstance());
        leadership.thisNodeLeads();
        secured.disk().holdFsyncs();
        commit("t", "running");
        await().until(secured.disk()::isHanging);

        secured.expireCredentials(Duration.ofHours(2));
        secured.disk().releaseFsyncs();

        assertThat(stream.next().hasTransact()).isTrue();
        assertThatEnd(stream.awaitFailure()).hasReason(Reason.UNAUTHENTICATED);
    }

    @Test
    void shutdownAnswersTheRunningRequestBeforeItEndsTheStream() throws Exception {
        // The server ends this stream after it has told the other one to end.
        var pings = new BidiStreamClient<PingRequest, PingResponse>(true) {};
        var _ = AdminServiceGrpc.newStub(server.channel()).pingStream(pings);
        pings.send(PingRequest.getDefaultInstance());
        pings.next();
        server.disk().holdFsyncs();
        commit("t", "running");
        commit("t", "waiting");
        await().until(server.disk()::isHanging);

        CompletableFuture<Void> closing = CompletableFuture.runAsync(server.server()::close);
        assertThatEnd(pings.awaitFailure()).hasReason(Reason.SHUTTING_DOWN);
        server.disk().releaseFsyncs();

        assertThatEnd(stream.awaitFailure()).hasReason(Reason.SHUTTING_DOWN);
        closing.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(stream.pending()).hasSize(1);
    }
}
