package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.client.ClientListing;
import io.mq.core.config.Configuration;
import io.mq.core.error.StartupException;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The server uses keepalive pings to detect a client that disappeared without closing its connection. */
@Tag("slow")
class DeadPeerTest {

    private static final Duration KEEPALIVE_TIME = Duration.ofSeconds(10);
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration SLACK = Duration.ofSeconds(10);

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.grpc.keepalive-time=10s", "mq.grpc.keepalive-timeout=500ms");

    @Test
    void unresponsiveConnectionsAreClosedAndTheirPartitionsReassigned() throws IOException {
        server.createTopic("t", 1);
        server.publish("t", "m0");
        server.publish("t", "m1");
        try (FreezableProxy proxy = FreezableProxy.to(server.address());
                Socket silentSocket = new Socket(
                        server.address().getAddress(), server.address().getPort())) {
            SubscribeClient dead = SubscribeClient.reading(
                    MessageQueueServiceGrpc.newStub(server.newChannel(proxy.address(), builder -> {})),
                    Requests.member("t", "g", "dead"));
            dead.await(2);
            var _ = server.queue().commitOffset(Requests.commit("t", "g", 0, 1));
            SubscribeClient successor = server.subscribe(Requests.member("t", "g", "heir"));
            await().until(() -> server.broker().status().subscriptions() == 2);
            assertThat(openSockets()).isEqualTo(2);

            proxy.freeze();
            long start = System.nanoTime();
            await().atMost(KEEPALIVE_TIME.plus(KEEPALIVE_TIMEOUT).plus(SLACK)).until(() -> successor.count() > 0);

            assertThat(successor.texts()).containsExactly("m1");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(KEEPALIVE_TIMEOUT);
            assertThat(successor.end()).isEmpty();
            await().until(() -> server.broker().status().subscriptions() == 1);
            assertIsClosedByTheServer(silentSocket);
            await().until(() -> openSockets() == 1);
        }
    }

    private int openSockets() {
        var reports = Map.of(
                server.broker().status().nodeId(), server.sessions().clients().report());
        return ClientListing.of(reports, List.of()).clients().size();
    }

    /** The server also closes a connection that never sends anything. */
    private static void assertIsClosedByTheServer(Socket silentSocket) throws IOException {
        silentSocket.setSoTimeout((int) SLACK.toMillis());
        byte[] buffer = new byte[1024];
        int n = silentSocket.getInputStream().read(buffer);
        while (n >= 0) {
            n = silentSocket.getInputStream().read(buffer);
        }
    }

    /** gRPC pings at most once every ten seconds, so it would silently ignore a shorter keepalive time. */
    @Test
    void rejectsKeepaliveTimeBelowGrpcMinimum() {
        assertThatThrownBy(() -> Configuration.read(
                        Set.of(), key -> key.equals("mq.grpc.keepalive-time") ? Optional.of("9s") : Optional.empty()))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("mq.grpc.keepalive-time=9s");
    }
}
