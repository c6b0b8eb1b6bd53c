package io.mq.system.chaos.workload;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import io.mq.proto.SubscribeRequest;
import io.mq.testkit.process.Login;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import org.junit.jupiter.api.Test;

class ConnectionTest {

    @Test
    void streamCanBeDrainedLongAfterItsConnectionHasClosed() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new TenMessages())
                .build()
                .start();
        Iterator<Message> messages;
        try (Connection connection = new Connection("127.0.0.1:" + server.getPort(), Login.NONE)) {
            messages = connection.streaming().subscribe(SubscribeRequest.getDefaultInstance());
            var _ = messages.next();
            server.shutdown().awaitTermination();
        } finally {
            server.shutdownNow();
        }

        // gRPC stops its default threads one second after their last user.
        Thread.sleep(2_000);

        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> Calls.drain(messages));
    }

    private static final class TenMessages extends MessageQueueServiceImplBase {

        @Override
        public void subscribe(SubscribeRequest request, StreamObserver<Message> messages) {
            for (int i = 0; i < 10; i++) {
                messages.onNext(Message.getDefaultInstance());
            }
            messages.onCompleted();
        }
    }
}
