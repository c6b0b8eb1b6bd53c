package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.mq.core.LogRecorder;
import io.mq.core.error.Reason;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.ConsumeInit;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In every call, a malformed request is reported as a client error and is not logged by the server. */
@Tag("slow")
class UnreadableRequestsTest {

    /** An unterminated varint. */
    private static final byte[] MALFORMED_REQUEST = {(byte) 0x80};

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(leadership);

    @BeforeEach
    void createTopic() {
        leadership.leads("n1", server.address());
        server.createTopic("t", 1);
    }

    @SuppressWarnings("deprecation") // Some clients still use the older reflection protocol.
    static Stream<MethodDescriptor<?, ?>> methods() {
        return Stream.of(
                        MessageQueueServiceGrpc.getServiceDescriptor(),
                        AdminServiceGrpc.getServiceDescriptor(),
                        HealthGrpc.getServiceDescriptor(),
                        ChannelzGrpc.getServiceDescriptor(),
                        ServerReflectionGrpc.getServiceDescriptor(),
                        io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor())
                .map(ServiceDescriptor::getMethods)
                .flatMap(java.util.Collection::stream);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void everyCallRejectsMalformedRequestAsInvalidArgument(MethodDescriptor<?, ?> method) throws Exception {
        try (LogRecorder log = LogRecorder.ofWarnings()) {
            for (ServerFixture each : new ServerFixture[] {server, follower}) {
                assertThatEnd(end(each.channel(), method, MALFORMED_REQUEST))
                        .hasCode(Code.INVALID_ARGUMENT)
                        .hasFieldViolation("request");
            }
            assertThat(log.texts()).isEmpty();
        }
    }

    /** Sends these bytes as the only request, and returns the call's final status. */
    static StatusRuntimeException end(Channel channel, MethodDescriptor<?, ?> method, byte[] request)
            throws InterruptedException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        StreamObserver<byte[]> requests = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(
                        method.toBuilder(new Bytes(), new Bytes())
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS)),
                new StreamObserver<byte[]>() {
                    @Override
                    public void onNext(byte[] response) {}

                    @Override
                    public void onError(Throwable failure) {
                        end.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(null);
                    }
                });
        requests.onNext(request);
        requests.onCompleted();
        try {
            end.get();
            throw new AssertionError("the call ended well");
        } catch (ExecutionException e) {
            return (StatusRuntimeException) e.getCause();
        }
    }

    private static final class Bytes implements Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns a message with Latin-1 text in the given field. */
    private static byte[] latin1(int field) {
        return new byte[] {(byte) (field << 3 | 2), 3, 'g', (byte) 0xFC, 'n'};
    }

    @Test
    void nameThatIsNotUtf8IsRefusedInEveryCall() throws Exception {
        for (MethodDescriptor<?, ?> method : new MethodDescriptor<?, ?>[] {
            MessageQueueServiceGrpc.getPublishMethod(),
            MessageQueueServiceGrpc.getPublishBatchMethod(),
            MessageQueueServiceGrpc.getSubscribeMethod(),
            MessageQueueServiceGrpc.getFetchMethod(),
            MessageQueueServiceGrpc.getCreateTopicMethod()
        }) {
            assertThatEnd(end(server.channel(), method, latin1(1)))
                    .hasCode(Code.INVALID_ARGUMENT)
                    .hasText("UTF-8");
        }
        assertThatEnd(end(server.channel(), MessageQueueServiceGrpc.getSubscribeMethod(), latin1(3)))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasFieldViolation("consumer_id")
                .hasText("UTF-8");
    }

    /** The header value has the invalid bytes that protobuf.js writes for an unpaired surrogate. */
    @Test
    void invalidUtf8ErrorNamesHeader() throws Exception {
        byte[] request = ByteString.copyFromUtf8("\n\1t")
                .concat(ByteString.copyFrom(
                        new byte[] {0x1A, 10, 0x0A, 3, 'a', 'g', 'e', 0x12, 3, (byte) 0xED, (byte) 0xA0, (byte) 0x80}))
                .toByteArray();
        for (ServerFixture each : new ServerFixture[] {server, follower}) {
            assertThatEnd(end(each.channel(), MessageQueueServiceGrpc.getPublishMethod(), request))
                    .hasCode(Code.INVALID_ARGUMENT)
                    .hasFieldViolation("headers['age']")
                    .hasText("headers['age'] is not UTF-8");
        }
    }

    @Test
    void malformedRequestOnOpenStreamEndsItsSubscription() throws Exception {
        CompletableFuture<Throwable> end = new CompletableFuture<>();
        StreamObserver<byte[]> requests = ClientCalls.asyncBidiStreamingCall(
                server.channel()
                        .newCall(
                                MessageQueueServiceGrpc.getConsumeMethod().toBuilder(new Bytes(), new Bytes())
                                        .build(),
                                CallOptions.DEFAULT),
                new StreamObserver<byte[]>() {
                    @Override
                    public void onNext(byte[] response) {}

                    @Override
                    public void onError(Throwable failure) {
                        end.complete(failure);
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(null);
                    }
                });
        requests.onNext(io.mq.proto.ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder().addTopics("t").setConsumerGroup("g"))
                .build()
                .toByteArray());
        await().until(() -> server.broker().status().subscriptions() == 1);

        requests.onNext(MALFORMED_REQUEST);

        assertThatEnd((StatusRuntimeException) end.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .hasCode(Code.INVALID_ARGUMENT);
        await().until(() -> server.broker().status().subscriptions() == 0);
    }

    @Test
    void malformedBatchRequestErrorNamesField() {
        assertThatCall(() -> {
                    throw end(server.channel(), MessageQueueServiceGrpc.getPublishBatchMethod(), MALFORMED_REQUEST);
                })
                .hasReason(Reason.INVALID_BATCH)
                .hasFieldViolation("request");
    }
}
