package io.mq.client.internal.stream;

import com.google.protobuf.CodedInputStream;
import io.mq.batch.InvalidBatchException;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.shaded.io.grpc.KnownLength;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.MethodDescriptor.Marshaller;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * The gRPC method descriptors for consuming. Their marshaller keeps batches as raw bytes instead of parsing them into
 * protobuf objects.
 */
public final class ConsumeMethod {

    public static final MethodDescriptor<ConsumeRequest, Event> DESCRIPTOR =
            MessageQueueServiceGrpc.getConsumeMethod().toBuilder(
                            MessageQueueServiceGrpc.getConsumeMethod().getRequestMarshaller(), new EventMarshaller())
                    .build();

    /** The descriptor of {@code Join}, which uses the same message types as {@code Consume}. */
    public static final MethodDescriptor<ConsumeRequest, Event> JOIN =
            MessageQueueServiceGrpc.getJoinMethod().toBuilder(
                            DESCRIPTOR.getRequestMarshaller(), DESCRIPTOR.getResponseMarshaller())
                    .build();

    private ConsumeMethod() {}

    /**
     * One message from the server. Exactly one of the two components is non-null.
     *
     * @param response the parsed response, if the message contains no batches
     * @param batches the batches, if the message contains batches
     */
    public record Event(ConsumeResponse response, ReceivedBatches batches) {}

    private static final class EventMarshaller implements Marshaller<Event> {

        /** The protobuf tag of the {@code batches} field. A response with this field has no other fields. */
        private static final int BATCHES = 2 << 3 | 2;

        @Override
        public InputStream stream(Event event) {
            throw new UnsupportedOperationException("a client does not send events");
        }

        /** Reads the whole stream. If its length is known, as it is for gRPC's streams, only one array is allocated. */
        private static byte[] read(InputStream stream) throws IOException {
            if (!(stream instanceof KnownLength)) {
                return stream.readAllBytes();
            }
            byte[] bytes = new byte[stream.available()];
            if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the message is truncated");
            }
            return bytes;
        }

        @Override
        public Event parse(InputStream stream) {
            try {
                byte[] bytes = read(stream);
                if (bytes.length == 0 || bytes[0] != BATCHES) {
                    return new Event(ConsumeResponse.parseFrom(bytes), null);
                }
                CodedInputStream in = CodedInputStream.newInstance(bytes, 1, bytes.length - 1);
                int length = in.readUInt32();
                int from = 1 + in.getTotalBytesRead();
                if (length != bytes.length - from) {
                    throw new IOException("batches of %d bytes in a message of %d".formatted(length, bytes.length));
                }
                return new Event(null, ReceivedBatches.parse(bytes, from, length));
            } catch (IOException | InvalidBatchException e) {
                throw Status.INTERNAL
                        .withDescription("the server sent a malformed ConsumeResponse: " + e.getMessage())
                        .withCause(e)
                        .asRuntimeException();
            }
        }
    }
}
