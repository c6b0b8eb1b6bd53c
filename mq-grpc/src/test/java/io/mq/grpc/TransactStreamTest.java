package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.Reason;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.DecideTransactionRequest;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TransactStreamTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private final BidiStreamClient<TransactStreamRequest, TransactStreamResponse> stream =
            new BidiStreamClient<>(true) {};

    @BeforeEach
    void open() {
        server.createTopic("t", 1);
        var unused = server.calls().transactStream(stream);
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
    void shutdownAnswersTheRunningRequestBeforeItEndsTheStream() throws Exception {
        // The server ends this stream after it has told the other one to end.
        var pings = new BidiStreamClient<PingRequest, PingResponse>(true) {};
        var unused = AdminServiceGrpc.newStub(server.channel()).pingStream(pings);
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
