package io.mq.grpc.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Limits the number of fields and list elements in a large request before it is parsed. An empty list element takes 2
 * bytes on the wire but about 100 on the heap, so the request size limit alone does not bound memory use.
 */
public final class RequestElements {

    /**
     * The maximum number of elements in a request. The longest valid list is a message's headers, and
     * {@code mq.limits.headers-max} allows at most 100,000 of them.
     */
    public static final int MAX = 128 << 10;

    /** A request up to this size cannot exceed {@link #MAX} elements, so it is not checked. */
    static final int UNCOUNTED_BYTES_MAX = 2 * MAX;

    private final CodedInputStream in;
    private int count;

    private RequestElements(InputStream request) {
        this.in = CodedInputStream.newInstance(request);
    }

    /**
     * @param request must support {@link InputStream#mark}; it is reset to its start after the check
     * @throws BrokerException {@link Reason#INVALID_FIELD} if the request has too many elements
     */
    static void requireWithinLimit(Descriptor type, InputStream request) throws IOException {
        request.mark(Integer.MAX_VALUE);
        try {
            new RequestElements(request).count(type);
        } catch (InvalidProtocolBufferException malformed) {
            // Ignore the error here. The request is parsed next, and the parser will report the same error.
        }
        request.reset();
    }

    static void requireWithinLimit(Descriptor type, byte[] request) throws IOException {
        if (request.length > UNCOUNTED_BYTES_MAX) {
            requireWithinLimit(type, new ByteArrayInputStream(request));
        }
    }

    private void count(Descriptor type) throws IOException {
        int openGroups = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = openGroups > 0 ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            add(1);
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                // skipField() would skip the whole group, but the parser builds an object for each field in it.
                openGroups++;
            } else if (wireType == WireFormat.WIRETYPE_END_GROUP) {
                openGroups--;
            } else if (wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED || field == null || field.isMapField()) {
                in.skipField(tag);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(field.getMessageType());
                in.popLimit(outer);
            } else {
                int bytes = in.readRawVarint32();
                in.skipRawBytes(bytes);
                add(field.isPackable() ? bytes : 0);
            }
        }
    }

    private void add(int elements) {
        count += elements;
        if (count > MAX) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "the request has more than %d fields and list elements; split it into several calls".formatted(MAX),
                    Map.of("field", "request", "max", Integer.toString(MAX)));
        }
    }
}
