package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.grpc.RawHttp2.Frame;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the limits on client connections, and that a client that exceeds them does not affect other clients. */
class ConnectionLimitsTest {

    private static final String PUBLISH =
            MessageQueueServiceGrpc.getPublishMethod().getFullMethodName();

    private static final int CONNECTIONS_MAX = 3;
    private static final int CALLS_MAX = 5;
    private static final int RESETS_MAX = 20;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with(
            "mq.grpc.connections-max=" + CONNECTIONS_MAX,
            "mq.grpc.calls-per-connection-max=" + CALLS_MAX,
            "mq.grpc.resets-per-connection-max=" + RESETS_MAX);

    /**
     * Asserts that the fixture's shared connection is still served. That connection counts towards the connection
     * limit.
     */
    private void assertOtherClientsAreServed() {
        assertThatCode(() -> server.queue().listTopics(ListTopicsRequest.getDefaultInstance()))
                .doesNotThrowAnyException();
    }

    @Test
    void connectionAboveLimitIsClosedWithoutAffectingOthers() throws IOException {
        assertOtherClientsAreServed();
        try (RawHttp2 second = RawHttp2.connect(server.address()).awaitSettings();
                RawHttp2 third = RawHttp2.connect(server.address()).awaitSettings()) {

            assertThat(tryToConnect()).isEmpty();
            assertThat(tryToConnect()).isEmpty();

            assertOtherClientsAreServed();
            second.beginCall(1, PUBLISH);
            third.beginCall(1, PUBLISH);
        }
    }

    @Test
    void closedConnectionNoLongerCountsTowardsLimit() throws IOException {
        assertOtherClientsAreServed();
        for (int round = 0; round < 3; round++) {
            List<RawHttp2> full = new ArrayList<>();
            // Retry, because the server may not have noticed yet that the previous iteration closed its connections.
            await().until(() -> {
                tryToConnect().ifPresent(full::add);
                return full.size() == CONNECTIONS_MAX - 1;
            });
            assertThat(tryToConnect()).isEmpty();
            for (RawHttp2 connection : full) {
                connection.close();
            }
        }
    }

    private Optional<RawHttp2> tryToConnect() throws IOException {
        try {
            return Optional.of(RawHttp2.connect(server.address()).awaitSettings());
        } catch (NoSuchElementException | SocketException refused) {
            return Optional.empty();
        }
    }

    @Test
    void callAboveLimitIsRejectedAndConnectionStaysOpen() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int call = 0; call <= CALLS_MAX; call++) {
                connection.beginCall(2 * call + 1, PUBLISH);
            }

            Frame refused = connection.await(RawHttp2.RST_STREAM).orElseThrow();
            assertThat(refused.stream()).isEqualTo(2 * CALLS_MAX + 1);
            assertThat(refused.error()).isEqualTo(RawHttp2.REFUSED_STREAM);

            connection.reset(1);
            connection.beginCall(2 * CALLS_MAX + 3, PUBLISH);
            connection.beginCall(2 * CALLS_MAX + 5, PUBLISH);
            assertThat(connection.await(RawHttp2.RST_STREAM).orElseThrow().stream())
                    .isEqualTo(2 * CALLS_MAX + 5);
        }
        assertOtherClientsAreServed();
    }

    @Test
    void callLimitBlocksOnlyTheConnectionThatReachedIt() {
        server.createTopic("t", 1);
        for (int i = 0; i < CALLS_MAX; i++) {
            server.subscribe(Requests.reader("t"));
        }
        await().until(() -> server.broker().status().subscriptions() == CALLS_MAX);

        SubscribeClient waiting = SubscribeClient.reading(
                server.calls().withDeadlineAfter(300, TimeUnit.MILLISECONDS), Requests.reader("t"));

        assertThat(waiting.awaitEnd().getStatus().getCode()).isEqualTo(Code.DEADLINE_EXCEEDED);
        assertThat(ServerFixture.queue(server.newChannel())
                        .publish(Requests.message("t", "x").build())
                        .getOffset())
                .isZero();
    }

    @Test
    void connectionWithTooManyResetsIsClosedWithoutAffectingOthers() throws IOException {
        assertOtherClientsAreServed();
        try (RawHttp2 attacker = RawHttp2.connect(server.address()).awaitSettings()) {
            assertThat(resetMany(attacker, 2 * RESETS_MAX))
                    .hasValueSatisfying(goAway -> assertThat(goAway.error()).isEqualTo(RawHttp2.ENHANCE_YOUR_CALM));
            assertThat(attacker.await(RawHttp2.RST_STREAM))
                    .as("what follows the GOAWAY until the end of the connection")
                    .isEmpty();
        }
        assertOtherClientsAreServed();
    }

    @Test
    void connectionWithinResetLimitStaysOpen() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int call = 0; call < RESETS_MAX; call++) {
                connection.beginCall(2 * call + 1, PUBLISH);
                connection.reset(2 * call + 1);
            }
            // Check that the connection is still alive: exceed the limit on calls, and expect the server to respond.
            for (int call = RESETS_MAX; call <= RESETS_MAX + CALLS_MAX; call++) {
                connection.beginCall(2 * call + 1, PUBLISH);
            }
            assertThat(connection.await(RawHttp2.RST_STREAM))
                    .hasValueSatisfying(frame -> assertThat(frame.error()).isEqualTo(RawHttp2.REFUSED_STREAM));
        }
    }

    /** This test pings about once a second, far more often than the 30 s interval that the documentation recommends. */
    @Test
    @Tag("slow")
    void allowsOneKeepalivePingPerSecond() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(server.address()).awaitSettings()) {
            for (int i = 0; i < 4; i++) {
                await().pollDelay(Duration.ofMillis(1100)).until(() -> true);
                connection.ping();
                assertThat(connection.await(RawHttp2.PING)).isPresent();
            }
        }
    }

    @Test
    void pingFloodClosesConnection() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(server.address()).awaitSettings()) {
            try {
                for (int i = 0; i < 10; i++) {
                    connection.ping();
                }
            } catch (SocketException closedMeanwhile) {
                // The server has closed the connection, as expected. Its GOAWAY frame can still be read.
            }
            assertThat(connection.await(RawHttp2.GOAWAY))
                    .hasValueSatisfying(goAway -> assertThat(goAway.error()).isEqualTo(RawHttp2.ENHANCE_YOUR_CALM));
        }
    }

    private static Optional<Frame> resetMany(RawHttp2 connection, int calls) throws IOException {
        try {
            for (int call = 0; call < calls; call++) {
                connection.beginCall(2 * call + 1, PUBLISH);
                connection.reset(2 * call + 1);
            }
        } catch (SocketException closedMeanwhile) {
            // The server has closed the connection, as expected. Its GOAWAY frame can still be read.
        }
        return connection.await(RawHttp2.GOAWAY);
    }
}
