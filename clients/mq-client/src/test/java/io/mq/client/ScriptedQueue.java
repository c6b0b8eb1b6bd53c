package io.mq.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishStreamReady;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** A server with one queue stream, which sends only the responses that a test asks for. It accepts every commit. */
final class ScriptedQueue extends MessageQueueServiceGrpc.MessageQueueServiceImplBase {

    /** The kinds of all requests, in order of arrival. */
    final List<String> arrivals = new CopyOnWriteArrayList<>();

    volatile boolean hasKeys;
    private volatile StreamObserver<ConsumeResponse> stream;
    private final BlockingQueue<List<Settlement>> requests = new LinkedBlockingQueue<>();

    @Override
    public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
        stream = responses;
        respond(ConsumeResponse.newBuilder()
                .setReady(ConsumeReady.newBuilder().setHeartbeatInterval(Times.toProto(Duration.ofHours(1)))));

        return observer(request -> {
            arrivals.add(request.getRequestCase().name());
            if (request.hasSettle()) {
                requests.add(request.getSettle().getSettlementsList());
            }
        });
    }

    @Override
    public StreamObserver<PublishStreamRequest> publishStream(StreamObserver<PublishStreamResponse> responses) {
        responses.onNext(PublishStreamResponse.newBuilder()
                .setReady(PublishStreamReady.newBuilder().setPartitions(1).setBatchBytesMax(1 << 20))
                .build());
        return observer(request -> arrivals.add(request.getRequestCase().name()));
    }

    static <T> StreamObserver<T> observer(Consumer<T> onRequest) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T request) {
                onRequest.accept(request);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> response) {
        arrivals.add("TRANSACT");
        response.onNext(TransactResponse.getDefaultInstance());
        response.onCompleted();
    }

    void lease(String tokenSuffix, long... offsets) {
        ReceiveResponse.Builder leased = ReceiveResponse.newBuilder()
                .setLease(Times.toProto(Duration.ofHours(1)))
                .setShared(SharedFields.newBuilder().setTopic("t").setTokenSuffix(tokenSuffix));
        for (long offset : offsets) {
            var message = leased.addMessagesBuilder().setOffset(offset);
            if (hasKeys) {
                message.setKey(ByteString.copyFromUtf8("k"));
            }
        }
        respond(ConsumeResponse.newBuilder().setLeased(leased));
    }

    synchronized void fail(Status status) {
        stream.onError(status.asException());
    }

    synchronized void respond(ConsumeResponse.Builder response) {
        stream.onNext(response.build());
    }

    List<String> nextRequest() throws InterruptedException {
        return requests.take().stream()
                .map(each -> each.getToken() + "+" + each.getFollowingCount())
                .toList();
    }

    static SettleResult.Builder done(String token) {
        return SettleResult.newBuilder().setToken(token).setState(io.mq.proto.DeliveryState.DONE);
    }
}
