package io.mq.grpc.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.grpc.transport.EventLoops;
import io.mq.proto.FetchRequest;
import io.mq.proto.FetchResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClientStreamsTest {

    @Test
    void resetCancelsACallThatHasNoPendingWrite() throws Exception {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        var service = new MessageQueueServiceGrpc.MessageQueueServiceImplBase() {
            @Override
            public void fetch(FetchRequest request, StreamObserver<FetchResponse> call) {
                ((ServerCallStreamObserver<FetchResponse>) call).setOnCancelHandler(() -> cancelled.complete(null));
                OutboundFlowInterceptor.ofCurrentCall().reset();
            }
        };
        MemoryAccount memory = new MemoryAccount(Share.GRPC_BUFFERS, 1 << 20);
        var flows = new OutboundFlowInterceptor(new LargeSendBudget(memory, () -> 0), new SendBuffers(memory));
        EventLoops loops = EventLoops.start();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(loops.workers())
                .channelFactory(loops.channelsWith(flows))
                .directExecutor()
                .addService(service)
                .intercept(flows)
                .addStreamTracerFactory(new OpenCalls(memory))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .build();
        try {
            var client = MessageQueueServiceGrpc.newBlockingStub(channel);

            assertThatThrownBy(() -> client.fetch(FetchRequest.getDefaultInstance()))
                    .hasMessageStartingWith("RESOURCE_EXHAUSTED");
            assertThat(cancelled).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
            loops.stop();
        }
    }
}
