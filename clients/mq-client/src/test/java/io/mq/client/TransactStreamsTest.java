package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.AbortTransactionResponse;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactResponse;
import io.mq.proto.TransactStreamRequest;
import io.mq.proto.TransactStreamResponse;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit uses a stream only soon after the previous one, so these tests commit until the server has seen a stream. */
@Timeout(60)
class TransactStreamsTest {

    private final List<TransactionId> unary = new CopyOnWriteArrayList<>();
    private final List<TransactionId> streamed = new CopyOnWriteArrayList<>();
    private final FakeServer server = FakeServer.start(new Service().bindService());
    private final MqClient client =
            MqClient.forAddresses(List.of(server.address())).build();

    /** The answer to requests on a stream, or null for success. */
    private volatile StatusRuntimeException streamFailure;

    /** The answer to a unary call that repeats a streamed request, or null for success. */
    private volatile StatusRuntimeException repeatFailure;

    private final class Service extends MessageQueueServiceImplBase {

        @Override
        public void transact(TransactRequest request, StreamObserver<TransactResponse> answer) {
            unary.add(request.getId());
            if (repeatFailure != null && streamed.contains(request.getId())) {
                answer.onError(repeatFailure);
                return;
            }
            answer.onNext(TransactResponse.getDefaultInstance());
            answer.onCompleted();
        }

        @Override
        public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> answer) {
            answer.onNext(AbortTransactionResponse.newBuilder()
                    .setState(TransactionState.TRANSACTION_COMMITTED)
                    .build());
            answer.onCompleted();
        }

        @Override
        public StreamObserver<TransactStreamRequest> transactStream(StreamObserver<TransactStreamResponse> answers) {
            return new StreamObserver<>() {
                private boolean hasFailed;

                @Override
                public void onNext(TransactStreamRequest request) {
                    streamed.add(request.getTransact().getId());
                    hasFailed = streamFailure != null;
                    if (hasFailed) {
                        answers.onError(streamFailure);
                    } else {
                        answers.onNext(TransactStreamResponse.newBuilder()
                                .setTransact(TransactResponse.getDefaultInstance())
                                .build());
                    }
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    if (!hasFailed) {
                        answers.onCompleted();
                    }
                }
            };
        }
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private void commit(int bytes) {
        Transaction transaction = client.transaction();
        transaction.send("t", Message.of(new byte[bytes]));
        transaction.commit();
    }

    private void commitUntilStreamed() {
        while (streamed.isEmpty()) {
            commit(1);
        }
    }

    @Test
    void busyClientSharesAStreamAmongItsCommits() {
        while (streamed.size() <= server.calls("TransactStream")) {
            commit(1);
        }

        assertThat(unary).as("the first commit").isNotEmpty();
        assertThat(streamed).doesNotHaveDuplicates().doesNotContainAnyElementsOf(unary);
    }

    @Test
    void largeCommitIsAUnaryCall() {
        commitUntilStreamed();

        commit(100_000);

        assertThat(streamed).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIMPLEMENTED", "PERMISSION_DENIED"})
    void proxyThatRefusesTheStreamGetsUnaryCallsInstead(Status.Code refusal) {
        streamFailure = refusal.toStatus().asRuntimeException();

        commitUntilStreamed();
        commit(1);
        commit(1);

        assertThat(streamed).hasSize(1);
        assertThat(unary).containsOnlyOnce(streamed.get(0));
    }

    @Test
    void refusalKeepsItsDetailsAndIsNotRepeated() {
        streamFailure = FakeErrors.of(Status.NOT_FOUND, "TOPIC_NOT_FOUND", Map.of("topic", "t"));

        MqException refusal = catchThrowableOfType(MqException.class, this::commitUntilStreamed);

        assertThat(refusal.reason()).isEqualTo("TOPIC_NOT_FOUND");
        assertThat(refusal.metadata()).containsEntry("topic", "t");
        assertThat(refusal.isOutcomeUnknown()).isFalse();
        assertThat(unary).doesNotContainAnyElementsOf(streamed);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "UNAUTHENTICATED"})
    void requestOnAnInterruptedStreamIsRepeatedWithItsId(Status.Code end) {
        streamFailure = end.toStatus().asRuntimeException();

        commitUntilStreamed();

        assertThat(unary).containsOnlyOnce(streamed.get(0));
    }

    @Test
    void refusedRepeatDoesNotHideThatTheStreamedRequestCommitted() {
        streamFailure = Status.UNAVAILABLE.asRuntimeException();
        repeatFailure = FakeErrors.of(Status.PERMISSION_DENIED, "PERMISSION_DENIED");

        commitUntilStreamed();

        assertThat(server.calls("AbortTransaction")).isOne();
    }
}
