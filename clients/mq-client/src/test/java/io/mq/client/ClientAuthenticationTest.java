package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.client.internal.connection.AuthCredentials;
import io.mq.shaded.io.grpc.Attributes;
import io.mq.shaded.io.grpc.CallCredentials.MetadataApplier;
import io.mq.shaded.io.grpc.CallCredentials.RequestInfo;
import io.mq.shaded.io.grpc.Grpc;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.SecurityLevel;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests password and token authentication against two servers that require it. The second server is the leader. */
@Timeout(60)
class ClientAuthenticationTest {

    private static final String BASIC =
            "Basic " + Base64.getEncoder().encodeToString("zoë:naïve: pass".getBytes(StandardCharsets.UTF_8));

    private final FakeBroker broker = FakeBroker.start(1);
    private final FakeLeaderService leaders = new FakeLeaderService();
    private final FakeAuthInterceptor authInterceptor = new FakeAuthInterceptor(BASIC);
    private final FakeServer first =
            FakeServer.start(authInterceptor.wrap(broker.service()), authInterceptor.wrap(leaders.bindService()));
    private final FakeServer second = FakeServer.start(authInterceptor.wrap(broker.service()));

    ClientAuthenticationTest() {
        leaders.setLeader(second.address());
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        broker.close();
    }

    private MqClient.Builder client() {
        return MqClient.forTarget(first.address());
    }

    private static void publish(Producer producer, String text) {
        producer.send(Message.of(text)).join();
    }

    @Test
    void credentialsAreSentWithEveryCallToEveryServer() {
        try (MqClient client = client().user("zoë", "naïve: pass").build();
                Producer producer = client.producer(TOPIC)) {
            publish(producer, "a");
        }
        assertThat(authInterceptor.calls).containsExactly("WatchLeader " + BASIC, "PublishStream " + BASIC);
        assertThat(second.calls("PublishStream")).isOne();
    }

    @Test
    void wrongPasswordFailsWithoutRetry() {
        try (MqClient client = client().user("zoë", "wrong").build()) {
            MqException failure = catchThrowableOfType(MqException.class, () -> client.producer(TOPIC));
            assertThat(failure.code()).isEqualTo(Code.UNAUTHENTICATED);
            assertThat(failure.reason()).isEqualTo("SIGN_IN_FAILED");
            assertThat(failure.isRetryable()).isFalse();
        }
        assertThat(authInterceptor.calls).hasSize(2);
    }

    /** Simulates an expired token by ending the open streams with {@code UNAUTHENTICATED}, as the real server does. */
    @Test
    void streamsReconnectWithNewTokenAfterExpiry() {
        authInterceptor.expect("Bearer first");
        AtomicReference<String> token = new AtomicReference<>("first");
        try (MqClient client = client().token(token::get).build();
                Producer producer = client.producer(TOPIC);
                Consumer consumer = client.consumer(ConsumerConfig.alone(TOPIC).build())) {
            publish(producer, "a");
            token.set("second");
            authInterceptor.expect("Bearer second");
            broker.breakStreams(FakeAuthInterceptor.refusal());
            broker.groups().breakStreams(FakeAuthInterceptor.refusal());
            leaders.breakStreams(FakeAuthInterceptor.refusal());
            publish(producer, "b");
            await().until(() -> consumer.poll(Duration.ofMillis(100)).stream()
                    .anyMatch(message -> message.payloadText().equals("b")));
            await().untilAsserted(() -> assertThat(authInterceptor.calls)
                    .contains("PublishStream Bearer second", "Consume Bearer second", "WatchLeader Bearer second"));
        }
        assertThat(broker.stored(0)).containsExactly("a", "b");
    }

    @Test
    void producerFailsAfterPasswordChange() {
        try (MqClient client = client().user("zoë", "naïve: pass").build();
                Producer producer = client.producer(TOPIC)) {
            publish(producer, "a");
            authInterceptor.expect("Basic other");
            broker.breakStreams(FakeAuthInterceptor.refusal());
            await().untilAsserted(() -> {
                MqException failure = catchThrowableOfType(
                        MqException.class, () -> producer.send(Message.of("b"), (published, why) -> {}));
                assertThat(failure).isNotNull();
                assertThat(failure.reason()).isEqualTo("SIGN_IN_FAILED");
            });
        }
        assertThat(second.calls("PublishStream")).isEqualTo(2);
    }

    @Test
    void workerFailsAfterUserIsDeleted() {
        try (MqClient client = client().user("zoë", "naïve: pass").build();
                QueueWorker worker =
                        client.worker(WorkerConfig.group("g", TOPIC).build(), message -> {})) {
            authInterceptor.expect("Basic other");
            broker.groups().breakStreams(FakeAuthInterceptor.refusal());

            assertThatThrownBy(worker.ended()::get)
                    .cause()
                    .isInstanceOfSatisfying(
                            MqException.class,
                            failure -> assertThat(failure.code()).isEqualTo(Code.UNAUTHENTICATED));
        }
    }

    @Test
    void retriesUntilSupplierReturnsValidToken() {
        authInterceptor.expect("Bearer there");
        Iterator<String> tokens = List.of("away", "away", "away").iterator();
        try (MqClient client = client().token(() -> tokens.hasNext() ? tokens.next() + " now" : "there")
                        .build();
                Producer producer = client.producer(TOPIC)) {
            publish(producer, "a");
        }
        assertThat(broker.stored(0)).containsExactly("a");
        assertThat(authInterceptor.calls).allMatch(call -> call.endsWith(" Bearer there"));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "se cret", "secret\r\nmq-caller: admin", "secrét"})
    void rejectsMalformedTokenWithoutEchoingIt(String token) {
        assertThatThrownBy(() -> client().token(token))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("cr");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:b"})
    void rejectsUserNameThatIsEmptyOrContainsColon(String name) {
        assertThatThrownBy(() -> client().user(name, "secret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + name + "\"")
                .hasMessageNotContaining("secret");
    }

    // ---- plain text

    /** Builds the {@code RequestInfo} that gRPC would pass for a connection to this address. Nothing is connected. */
    private static RequestInfo connection(String address, SecurityLevel level) throws UnknownHostException {
        InetSocketAddress server = new InetSocketAddress(InetAddress.getByName(address), 50051);
        return new RequestInfo() {
            @Override
            public MethodDescriptor<?, ?> getMethodDescriptor() {
                return MessageQueueServiceGrpc.getListTopicsMethod();
            }

            @Override
            public SecurityLevel getSecurityLevel() {
                return level;
            }

            @Override
            public String getAuthority() {
                return "localhost";
            }

            @Override
            public Attributes getTransportAttrs() {
                return Attributes.newBuilder()
                        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, server)
                        .build();
            }
        };
    }

    /** Returns the authorization header that a call on this connection would carry. */
    private static String sentTo(RequestInfo connection, boolean isPlainTextAllowed) {
        AtomicReference<String> sent = new AtomicReference<>();
        AuthCredentials.fixed("secret")
                .credentials(isPlainTextAllowed, Runnable::run)
                .applyRequestMetadata(connection, Runnable::run, new MetadataApplier() {
                    @Override
                    public void apply(Metadata headers) {
                        sent.set(headers.toString());
                    }

                    @Override
                    public void fail(Status status) {
                        sent.set(status.getCode() + " " + status.getDescription());
                    }
                });
        return sent.get();
    }

    @Test
    void plaintextCredentialsAreSentOnlyToLoopbackByDefault() throws Exception {
        assertThat(sentTo(connection("192.0.2.1", SecurityLevel.NONE), false))
                .startsWith("UNAUTHENTICATED")
                .contains("tls()")
                .doesNotContain("secret");
        assertThat(sentTo(connection("127.0.0.1", SecurityLevel.NONE), false)).contains("secret");
        assertThat(sentTo(connection("::1", SecurityLevel.NONE), false)).contains("secret");
        assertThat(sentTo(connection("192.0.2.1", SecurityLevel.PRIVACY_AND_INTEGRITY), false))
                .contains("secret");
        assertThat(sentTo(connection("192.0.2.1", SecurityLevel.NONE), true)).contains("secret");
    }
}
