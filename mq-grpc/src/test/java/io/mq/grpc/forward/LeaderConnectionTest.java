package io.mq.grpc.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.core.cluster.NodeAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderConnectionTest {

    @Test
    void timeoutTellsASlowConnectionFromAFailedOne() throws IOException {
        try (ServerSocket leader = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(leader.getLocalSocketAddress())
                    .usePlaintext()
                    .build();
            try {
                var link = new LeaderConnection.Link(new NodeAddresses("n2", "n2:50051", ""), channel);
                channel.getState(true);
                assertThat(link.notConnected()).hasMessageContaining("no connection was ready within 2 s");

                leader.accept().close();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
                assertThat(link.notConnected()).hasMessageContaining("handshake failed");
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
