package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.proto.Message;
import io.mq.proto.PublishRequest;
import io.mq.proto.RawHeader;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Message content is delivered byte for byte as published, and the size limits are exact. */
class MessageContentTest {

    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    private static final int HEADER_BYTES_MAX = 64 << 10;
    private static final int KEY_BYTES_MAX = 64 << 10;

    /** The number of bytes by which a gRPC frame may exceed the maximum message size. */
    private static final int FRAME_OVERHEAD = 1 << 20;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 1);
    }

    private ByteString bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static PublishRequest.Builder request() {
        return PublishRequest.newBuilder().setTopic("t");
    }

    private void assertRoundTrips(PublishRequest request) {
        var _ = server.queue().publish(request);
        Message received = server.subscribe(Requests.reader("t")).await(1).get(0);

        assertThat(received.getPayload()).as("payload, seed %d", seed).isEqualTo(request.getPayload());
        assertThat(received.getHeadersMap()).isEqualTo(request.getHeadersMap());
        assertThat(received.hasKey()).isEqualTo(request.hasKey());
        assertThat(received.getKey()).as("key, seed %d", seed).isEqualTo(request.getKey());
    }

    private void assertNothingIsStored() {
        assertThat(server.publish("t", "the first one that was taken").getOffset())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 64 << 10, MESSAGE_BYTES_MAX})
    void payloadIsDeliveredUnchanged(int size) {
        assertRoundTrips(request().setPayload(bytes(size)).build());
    }

    @Test
    void payloadOneBytePastTheLimitIsRefused() {
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .setPayload(bytes(MESSAGE_BYTES_MAX + 1))
                                .build()))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.MESSAGE_TOO_LARGE)
                .hasMetadata("bytes", Integer.toString(MESSAGE_BYTES_MAX + 1))
                .hasMetadata("max", Integer.toString(MESSAGE_BYTES_MAX))
                .hasFieldViolation("payload")
                .hasText("mq.limits.message-bytes-max")
                .hasNoRetryInfo();
        assertNothingIsStored();
    }

    @Test
    void limitCountsKeyPayloadAndHeadersTogether() {
        PublishRequest.Builder full =
                request().setKey(bytes(100)).putHeaders("name", "value").setPayload(bytes(MESSAGE_BYTES_MAX - 109));

        assertThatCall(() -> server.queue()
                        .publish(full.clone().putHeaders("name", "value!").build()))
                .hasReason(Reason.MESSAGE_TOO_LARGE);
        assertThatCall(() ->
                        server.queue().publish(full.clone().setKey(bytes(101)).build()))
                .hasReason(Reason.MESSAGE_TOO_LARGE);
        assertRoundTrips(full.build());
    }

    @Test
    void oversizedFrameIsRejectedAndConnectionStaysUsable() {
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .setPayload(bytes(MESSAGE_BYTES_MAX + FRAME_OVERHEAD + 1))
                                .build()))
                .hasCode(Code.RESOURCE_EXHAUSTED)
                .hasText("exceeds maximum size", Integer.toString(MESSAGE_BYTES_MAX + FRAME_OVERHEAD));
        assertNothingIsStored();
    }

    private static RawHeader header(String name, String hex) {
        RawHeader.Builder header = RawHeader.newBuilder().setName(name);
        return (hex == null ? header : header.setValue(ByteString.fromHex(hex))).build();
    }

    @Test
    void tombstoneKeepsItsCreateTimeAndEveryKindOfHeader() {
        List<RawHeader> repeated = List.of(header("a", "31"), header("a", "32"));
        List<RawHeader> mixed = List.of(header("a", "ff"), header("n", null), header("a", "32"));
        var tombstone = request().setNullPayload(true).setCreateTime(0);
        for (List<RawHeader> headers : List.of(List.<RawHeader>of(), repeated, mixed)) {
            var _ = server.queue()
                    .publish(tombstone.clone().addAllHeaderList(headers).build());
        }

        List<Message> received = server.subscribe(Requests.reader("t")).await(3);

        assertThat(received).allMatch(message -> message.getNullPayload() && message.hasCreateTime());
        assertThat(received).map(Message::getHeaderListList).isEqualTo(List.of(List.of(), repeated, mixed));
        assertThat(received)
                .map(Message::getHeadersMap)
                .isEqualTo(List.of(Map.of(), Map.of("a", "2"), Map.of("a", "2")));
    }

    @Test
    void contradictoryOrOversizedExtendedFieldsAreRefused() {
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .setNullPayload(true)
                                .setPayload(bytes(1))
                                .build()))
                .hasFieldViolation("null_payload");
        assertThatCall(() -> server.queue().publish(request().setCreateTime(-1).build()))
                .hasFieldViolation("create_time");
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .addHeaderList(header("b", "ff".repeat(HEADER_BYTES_MAX)))
                                .build()))
                .hasReason(Reason.HEADERS_TOO_LARGE);
        assertNothingIsStored();
    }

    @Test
    void emptyMessageIsDeliveredUnchanged() {
        assertRoundTrips(request().build());
    }

    @Test
    void unicodeHeadersAreDeliveredUnchanged() {
        assertRoundTrips(request()
                .putHeaders("größe", "übermäßig")
                .putHeaders("鍵", "値")
                .putHeaders("😀", "👩‍👩‍👧‍👦")
                .putHeaders("empty", "")
                .putHeaders("", "empty name")
                .putHeaders("control", "\u0000\u0001\n\t")
                .build());
    }

    @Test
    void acceptsHeadersAtSizeLimit() {
        assertRoundTrips(
                request().putHeaders("name", "v".repeat(HEADER_BYTES_MAX - 4)).build());
    }

    @Test
    void headersOneBytePastTheLimitAreRefused() {
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .putHeaders("name", "v".repeat(HEADER_BYTES_MAX - 3))
                                .build()))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.HEADERS_TOO_LARGE)
                .hasMetadata("max", Integer.toString(HEADER_BYTES_MAX))
                .hasFieldViolation("headers")
                .hasText("mq.limits.header-bytes-max");
        assertNothingIsStored();
    }

    @Test
    void headerLimitCountsUtf8BytesOfAllNamesAndValues() {
        assertThatCall(() -> server.queue()
                        .publish(request()
                                .putHeaders("a", "é".repeat(HEADER_BYTES_MAX / 4))
                                .putHeaders("b", "é".repeat(HEADER_BYTES_MAX / 4))
                                .build()))
                .hasReason(Reason.HEADERS_TOO_LARGE)
                .hasMetadata("bytes", Integer.toString(HEADER_BYTES_MAX + 2));
    }

    @Test
    void emptyKeyDiffersFromNoKey() {
        assertRoundTrips(request().setKey(ByteString.EMPTY).build());
        Map<Boolean, String> withoutKey = Map.of(false, "no key");
        var _ = server.queue()
                .publish(Requests.message("t", withoutKey.get(false)).build());

        Message second = server.subscribe(Requests.reader("t")).await(2).get(1);
        assertThat(second.hasKey()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 255, KEY_BYTES_MAX})
    void binaryKeyIsDeliveredUnchanged(int size) {
        assertRoundTrips(request().setKey(bytes(size)).setPayload(bytes(10)).build());
    }

    @Test
    void keyOneBytePastTheLimitIsRefused() {
        assertThatCall(() -> server.queue()
                        .publish(request().setKey(bytes(KEY_BYTES_MAX + 1)).build()))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.MESSAGE_TOO_LARGE)
                .hasFieldViolation("key")
                .hasText("mq.limits.key-bytes-max");
        assertNothingIsStored();
    }

    @Test
    void randomMessagesAreDeliveredUnchangedAndInOrder() {
        PublishRequest[] requests = new PublishRequest[100];
        for (int i = 0; i < requests.length; i++) {
            PublishRequest.Builder request = request().setPayload(bytes(random.nextInt(3000)));
            for (int header = random.nextInt(4); header > 0; header--) {
                request.putHeaders("h" + header, Long.toString(random.nextLong(), Character.MAX_RADIX));
            }
            if (random.nextBoolean()) {
                request.setKey(bytes(random.nextInt(20)));
            }
            requests[i] = request.build();
            var _ = server.queue().publish(requests[i]);
        }

        var received = server.subscribe(Requests.reader("t")).await(requests.length);

        for (int i = 0; i < requests.length; i++) {
            Message message = received.get(i);
            PublishRequest request = requests[i];
            assertThat(message.getPayload()).as("message %d, seed %d", i, seed).isEqualTo(request.getPayload());
            assertThat(message.getHeadersMap())
                    .as("message %d, seed %d", i, seed)
                    .isEqualTo(request.getHeadersMap());
            assertThat(message.hasKey()).as("message %d, seed %d", i, seed).isEqualTo(request.hasKey());
            assertThat(message.getKey()).as("message %d, seed %d", i, seed).isEqualTo(request.getKey());
        }
    }
}
