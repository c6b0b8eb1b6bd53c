package io.mq.grpc.wire;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * A marshaller that leaves the messages of a forwarded call unparsed. Each message can be read only once, and only
 * during the callback that delivers it.
 */
public final class RawBytes implements Marshaller<InputStream> {

    private static final RawBytes MARSHALLER = new RawBytes();

    private RawBytes() {}

    /** Returns a descriptor for serving the method with unparsed messages. */
    public static MethodDescriptor<InputStream, InputStream> received(MethodDescriptor<?, ?> method) {
        return method.toBuilder(MARSHALLER, MARSHALLER).build();
    }

    /**
     * Returns a descriptor for calling the method on another node with unparsed messages. The method is always declared
     * as bidirectional streaming, which makes no difference on the wire. Forwarding relies on {@code onReady} events,
     * and gRPC omits them for single-request methods.
     */
    public static MethodDescriptor<InputStream, InputStream> forwarded(MethodDescriptor<?, ?> method) {
        return method.toBuilder(MARSHALLER, MARSHALLER)
                .setType(MethodType.BIDI_STREAMING)
                .build();
    }

    /**
     * Returns the message as a stream whose {@link InputStream#available} is its full length. To find the length of a
     * compressed message, this method decompresses it into memory. That is safe, because gRPC enforces the maximum
     * message size during decompression.
     */
    public static InputStream ofKnownLength(InputStream message) throws IOException {
        return message instanceof KnownLength ? message : new Decompressed(message.readAllBytes());
    }

    /** Copies a message to the heap, so that it can be read after the callback that delivered it has returned. */
    public static InputStream buffered(InputStream message) {
        try {
            return new Decompressed(message.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the bytes of a message from {@link #buffered}, without consuming the stream. */
    public static byte[] peek(InputStream kept) {
        return ((Decompressed) kept).content;
    }

    private static final class Decompressed extends ByteArrayInputStream implements KnownLength {

        private final byte[] content;

        Decompressed(byte[] message) {
            super(message);
            content = message;
        }
    }

    /** Returns the remaining bytes of a message whose stream has a known length. */
    public static int length(InputStream message) {
        try {
            return message.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public InputStream stream(InputStream message) {
        return message;
    }

    @Override
    public InputStream parse(InputStream message) {
        try {
            return ofKnownLength(message);
        } catch (IOException e) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "the message cannot be decompressed with its declared encoding: " + e.getMessage(),
                    Map.of("field", "request"));
        }
    }
}
