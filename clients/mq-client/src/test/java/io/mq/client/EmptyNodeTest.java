package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.ListTopicsResponse;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a client whose first address is a node that accepts connections, but cannot check credentials yet. */
@Timeout(60)
class EmptyNodeTest {

    private final FakeBroker broker = FakeBroker.start(1);
    private final FakeServer empty =
            FakeServer.start(behind(broker.service()), behind(new FakeLeaderService().bindService()));

    @AfterEach
    void close() {
        empty.close();
        broker.close();
    }

    private static ServerServiceDefinition behind(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                var error = FakeErrors.of(Status.UNAVAILABLE, "NOT_LEADER", Map.of("replica", "behind"));
                call.close(error.getStatus(), error.getTrailers());
                return new ServerCall.Listener<>() {};
            }
        });
    }

    private MqClient connect(FakeServer healthy) {
        return MqClient.forAddresses(List.of(empty.address(), healthy.address()))
                .build();
    }

    @Test
    void streamMovesToTheNextNode() {
        try (FakeServer healthy = FakeServer.start(broker.service());
                MqClient client = connect(healthy);
                Producer producer = client.producer(FakeBroker.TOPIC)) {
            producer.send(Message.of("m")).join();
        }

        assertThat(broker.stored(0)).containsExactly("m");
    }

    @Test
    void unaryCallMovesToTheNextNode() {
        var listing = new MessageQueueServiceImplBase() {
            @Override
            public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> answer) {
                answer.onNext(ListTopicsResponse.getDefaultInstance());
                answer.onCompleted();
            }
        };
        try (FakeServer healthy = FakeServer.start(listing.bindService());
                MqClient client = connect(healthy)) {
            client.admin().listTopics("", "").join();

            assertThat(healthy.calls("ListTopics")).isOne();
        }
    }
}
