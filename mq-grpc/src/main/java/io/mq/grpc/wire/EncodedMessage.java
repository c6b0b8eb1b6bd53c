package io.mq.grpc.wire;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

/**
 * Streams a protobuf message that consists of the already encoded elements of a repeated field, and a few other fields.
 * For example, batches are stored on disk in the wire format of {@code repeated RecordBatch batches = 1}, so they are
 * copied to the socket without re-encoding.
 */
public final class EncodedMessage extends InputStream implements KnownLength, Drainable {

    /** The usual size of the other fields. */
    private static final int FIELDS_BYTES = 48;

    private final byte[] prefix;
    private final ByteBuffer elements;
    private final byte[] suffix;
    private InputStream content;

    private EncodedMessage(byte[] prefix, ByteBuffer elements, byte[] suffix) {
        this.prefix = prefix;
        this.elements = elements;
        this.suffix = suffix;
    }

    /** Writes the protobuf fields that accompany the elements. */
    public interface Fields {
        void writeTo(ProtoOutput out);
    }

    /** Returns a top-level message with the elements followed by the given fields. */
    public static EncodedMessage message(ByteBuffer elements, Fields suffix) {
        return new EncodedMessage(new byte[0], elements, encode(suffix));
    }

    /** Like {@code message()}, but wraps the result in an outer protobuf message, as field {@code number}. */
    static EncodedMessage field(int number, ByteBuffer elements, Fields suffix) {
        byte[] rest = encode(suffix);
        ProtoOutput prefix = new ProtoOutput(0);
        prefix.header(number, elements.remaining() + rest.length);
        return new EncodedMessage(prefix.toByteArray(), elements, rest);
    }

    private static byte[] encode(Fields fields) {
        ProtoOutput out = new ProtoOutput(FIELDS_BYTES);
        fields.writeTo(out);
        return out.toByteArray();
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        int size = available();
        target.write(prefix);
        target.write(elements.array(), elements.arrayOffset() + elements.position(), elements.remaining());
        target.write(suffix);
        return size;
    }

    @Override
    public int available() {
        return prefix.length + elements.remaining() + suffix.length;
    }

    @Override
    public int read() throws IOException {
        return content().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = content().readNBytes(target, offset, length);
        return count == 0 && length > 0 ? -1 : count;
    }

    private InputStream content() {
        if (content == null) {
            content = new SequenceInputStream(Collections.enumeration(List.of(
                    new ByteArrayInputStream(prefix),
                    new ByteArrayInputStream(
                            elements.array(), elements.arrayOffset() + elements.position(), elements.remaining()),
                    new ByteArrayInputStream(suffix))));
        }
        return content;
    }
}
