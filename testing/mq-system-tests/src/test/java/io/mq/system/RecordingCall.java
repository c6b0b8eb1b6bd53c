package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Message;
import io.mq.proto.SubscribeRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;

/** Records the responses and the final status of a streaming call. */
final class RecordingCall<Q, A> implements ClientResponseObserver<Q, A>, AutoCloseable {

    static final Duration SOON = Duration.ofSeconds(90);

    private final List<A> received = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private ClientCallStreamObserver<Q> call;

    static ConditionFactory soon() {
        // Poll less often in a long wait, because many conditions call a server.
        return await().atMost(SOON)
                .pollDelay(Duration.ofMillis(10))
                .pollInterval((polls, previous) -> Duration.ofMillis(Math.min(10 + 2L * polls, 100)));
    }

    static RecordingCall<SubscribeRequest, Message> subscribe(TestClient client, SubscribeRequest.Builder request) {
        RecordingCall<SubscribeRequest, Message> recording = new RecordingCall<>();
        client.async().subscribe(request.build(), recording);
        return recording;
    }

    /** Opens a {@code Consume} stream and waits for its ready response. */
    static RecordingCall<ConsumeRequest, ConsumeResponse> consume(TestClient client, ConsumeInit.Builder init) {
        RecordingCall<ConsumeRequest, ConsumeResponse> recording = new RecordingCall<>();
        client.async()
                .consume(recording)
                .onNext(ConsumeRequest.newBuilder().setInit(init).build());
        assertThat(recording.atLeast(1).get(0).hasReady()).isTrue();
        return recording;
    }

    void send(Q request) {
        call.onNext(request);
    }

    List<A> atLeast(int count) {
        return atLeast(count, any -> true);
    }

    /** Waits for at least {@code count} matching responses, and returns all that match. */
    List<A> atLeast(int count, Predicate<A> kind) {
        soon().untilAsserted(() -> assertThat(List.copyOf(received))
                .as("final status of the call: %s", end.getNow(null))
                .filteredOn(kind)
                .hasSizeGreaterThanOrEqualTo(count));
        return received.stream().filter(kind).toList();
    }

    /** Half-closes the call, and asserts that it ends with OK. */
    void finish() {
        call.onCompleted();
        assertThat(awaitEnd().getCode()).isEqualTo(Status.Code.OK);
    }

    Status awaitEnd() {
        soon().until(end::isDone);
        return end.join();
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> stream) {
        call = stream;
    }

    @Override
    public void onNext(A response) {
        received.add(response);
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
    }

    @Override
    public void close() {
        call.cancel("the test is through with it", null);
    }
}
