package io.mq.grpc.publish;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.grpc.MethodDescriptor.Marshaller;
import io.mq.batch.BatchParser;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.ProtoInput;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.RecordMessages;
import io.mq.proto.Durability;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.PublishFrame;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Parsers for the requests that carry record batches. The records are copied from the socket buffers directly to the
 * buffer that holds them until they are on disk, without intermediate protobuf objects.
 *
 * <p>A malformed request causes a {@link BrokerException} with {@link Reason#INVALID_BATCH}.
 */
public final class PublishMarshallers {

    private PublishMarshallers() {}

    /** A request on a PublishStream call. */
    public sealed interface StreamRequest {}

    record Init(PublishStreamInit init) implements StreamRequest {}

    record Frame(ReceivedFrame frame) implements StreamRequest {}

    /** Parses one protobuf message. */
    private interface Parser<T> {
        T parse(ProtoInput in) throws IOException;
    }

    public static Marshaller<StreamRequest> streamRequests() {
        return new RequestMarshaller<>(PublishMarshallers::streamRequest);
    }

    public static Marshaller<ReceivedFrame> batchRequests() {
        return new RequestMarshaller<>(PublishMarshallers::batchRequest);
    }

    private record RequestMarshaller<T>(Parser<T> parser) implements Marshaller<T> {

        @Override
        public InputStream stream(T request) {
            throw new UnsupportedOperationException("a server only reads requests");
        }

        @Override
        public T parse(InputStream stream) {
            try {
                InputStream whole = RawBytes.ofKnownLength(stream);
                return parser.parse(new ProtoInput(whole, whole.available()));
            } catch (InvalidBatchException e) {
                throw refusal(e.getMessage());
            } catch (IOException e) {
                throw refusal("the request cannot be read: " + e.getMessage());
            }
        }

        private static BrokerException refusal(String text) {
            return BrokerException.of(Reason.INVALID_BATCH, text, Map.of("field", "request"));
        }
    }

    private static StreamRequest streamRequest(ProtoInput in) throws IOException {
        StreamRequest request = null;
        while (in.hasRemaining()) {
            int tag = in.varint();
            if (tag == lengthDelimited(PublishStreamRequest.INIT_FIELD_NUMBER)) {
                request = new Init(PublishStreamInit.parseFrom(bytes(in)));
            } else if (tag == lengthDelimited(PublishStreamRequest.FRAME_FIELD_NUMBER)) {
                request = new Frame(frame(in.message()));
            } else {
                in.skip(tag);
            }
        }
        if (request == null) {
            throw new InvalidBatchException(
                    "a PublishStream request must have init or frame, but this one has neither");
        }
        return request;
    }

    private static ReceivedFrame frame(ProtoInput in) throws IOException {
        long frameId = 0;
        OptionalInt partition = OptionalInt.empty();
        RecordBatch batch = null;
        Durability durability = Durability.DURABILITY_UNSPECIFIED;
        while (in.hasRemaining()) {
            int tag = in.varint();
            if (tag == varint(PublishFrame.FRAME_ID_FIELD_NUMBER)) {
                frameId = in.varint64();
            } else if (tag == varint(PublishFrame.PARTITION_FIELD_NUMBER)) {
                partition = OptionalInt.of(in.varint());
            } else if (tag == lengthDelimited(PublishFrame.BATCH_FIELD_NUMBER)) {
                batch = BatchParser.parse(in.message());
            } else if (tag == varint(PublishFrame.DURABILITY_FIELD_NUMBER)) {
                durability = durability(in);
            } else {
                in.skip(tag);
            }
        }
        return new ReceivedFrame("", frameId, partition, batch, durability, Due.NOW, "");
    }

    private static ReceivedFrame batchRequest(ProtoInput in) throws IOException {
        String topic = "";
        String deduplicationId = "";
        Due due = Due.NOW;
        OptionalInt partition = OptionalInt.empty();
        RecordBatch batch = null;
        Durability durability = Durability.DURABILITY_UNSPECIFIED;
        while (in.hasRemaining()) {
            int tag = in.varint();
            if (tag == lengthDelimited(PublishBatchRequest.TOPIC_FIELD_NUMBER)) {
                topic = text("topic", bytes(in));
            } else if (tag == varint(PublishBatchRequest.PARTITION_FIELD_NUMBER)) {
                partition = OptionalInt.of(in.varint());
            } else if (tag == lengthDelimited(PublishBatchRequest.BATCH_FIELD_NUMBER)) {
                batch = BatchParser.parse(in.message());
            } else if (tag == varint(PublishBatchRequest.DURABILITY_FIELD_NUMBER)) {
                durability = durability(in);
            } else if (tag == lengthDelimited(PublishBatchRequest.DELIVER_AT_FIELD_NUMBER)) {
                due = RecordMessages.due(Timestamp.parseFrom(bytes(in)));
            } else if (tag == lengthDelimited(PublishBatchRequest.DELAY_FIELD_NUMBER)) {
                due = RecordMessages.due(Duration.parseFrom(bytes(in)));
            } else if (tag == lengthDelimited(PublishBatchRequest.DEDUPLICATION_ID_FIELD_NUMBER)) {
                deduplicationId = text("deduplication_id", bytes(in));
            } else {
                in.skip(tag);
            }
        }
        return new ReceivedFrame(topic, 0, partition, batch, durability, due, deduplicationId);
    }

    private static Durability durability(ProtoInput in) throws IOException {
        Durability durability = Durability.forNumber(in.varint());
        return durability == null ? Durability.UNRECOGNIZED : durability;
    }

    private static String text(String field, byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new InvalidBatchException(field + " is not UTF-8");
        }
    }

    private static byte[] bytes(ProtoInput in) throws IOException {
        byte[] bytes = new byte[in.length()];
        in.read(bytes, 0, bytes.length);
        return bytes;
    }

    private static int lengthDelimited(int field) {
        return field << 3 | ProtoInput.LENGTH_DELIMITED;
    }

    private static int varint(int field) {
        return field << 3 | ProtoInput.VARINT;
    }
}
