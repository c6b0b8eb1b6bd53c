package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.auth.MethodPermissions;
import io.mq.grpc.forward.Forwarding;
import io.mq.grpc.transport.EventLoops;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.Credit;
import io.mq.proto.MessageQueueServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A call that names an unknown topic is routed in a later task, where gRPC delivers requested messages at once. */
class LateRoutingTest {

    @RegisterExtension
    final ServerFixture node = new ServerFixture();

    @Test
    void requestsThatArriveBeforeTheRoutingReachOneHandlerInOrder() throws Exception {
        List<ConsumeRequest> sent = List.of(
                ConsumeRequest.newBuilder()
                        .setInit(ConsumeInit.newBuilder().addTopics("just-created"))
                        .build(),
                ConsumeRequest.newBuilder()
                        .setCredit(Credit.getDefaultInstance())
                        .build());
        CompletableFuture<List<ConsumeRequest>> received = new CompletableFuture<>();
        var consume = ServerMethodDefinition.create(
                MessageQueueServiceGrpc.getConsumeMethod(),
                ServerCalls.asyncBidiStreamingCall(responses -> collectingInto(received)));
        EventLoops loops = EventLoops.start();
        Forwarding forwarding = new Forwarding(
                node.broker(),
                new AuthInterceptor(node.sessions(), new MethodPermissions(true), loops),
                loops,
                Optional.empty());
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(loops.workers())
                .channelFactory(loops.channels())
                .directExecutor()
                .addTransportFilter(forwarding)
                .addService(ServerServiceDefinition.builder(MessageQueueServiceGrpc.SERVICE_NAME)
                        .addMethod(forwarding.addressed(consume))
                        .build())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .directExecutor()
                .build();
        try {
            // The channel is still connecting, so it sends all of this in one write.
            StreamObserver<ConsumeRequest> requests =
                    MessageQueueServiceGrpc.newStub(channel).consume(collectingInto(new CompletableFuture<>()));
            sent.forEach(requests::onNext);
            requests.onCompleted();

            assertThat(received).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(sent);
        } finally {
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
            forwarding.close();
            loops.stop();
        }
    }

    private static <T> StreamObserver<T> collectingInto(CompletableFuture<List<T>> result) {
        List<T> messages = new ArrayList<>();
        return new StreamObserver<>() {
            @Override
            public void onNext(T message) {
                messages.add(message);
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                result.complete(messages);
            }
        };
    }
}
