package io.mq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Optional;

/** Finds the string field with invalid UTF-8 in an encoded message. Protobuf's own error does not name the field. */
final class TextFields {

    /** An error repeats the key five times, and clients accept only 8 KiB of trailers by default. */
    private static final int KEY_BYTES_MAX = 100;

    private TextFields() {}

    /** Returns the path of the first field with invalid UTF-8, such as {@code to.name} or {@code headers['colour']}. */
    static Optional<String> notUtf8(Descriptor type, ByteString message) throws IOException {
        CodedInputStream in = message.newCodedInput();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
                continue;
            }
            Optional<String> found = notUtf8(field, in.readBytes());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> notUtf8(FieldDescriptor field, ByteString content) throws IOException {
        if (field.getJavaType() == JavaType.STRING) {
            return content.isValidUtf8() ? Optional.empty() : Optional.of(field.getName());
        }
        if (field.getJavaType() != JavaType.MESSAGE) {
            return Optional.empty();
        }
        Optional<String> inner = notUtf8(field.getMessageType(), content);
        return field.isMapField()
                ? inner.isEmpty() ? inner : Optional.of("%s['%s']".formatted(field.getName(), key(content)))
                : inner.map(name -> field.getName() + "." + name);
    }

    /** Returns the key of an encoded map entry, with any invalid UTF-8 replaced. */
    private static String key(ByteString entry) throws IOException {
        CodedInputStream in = entry.newCodedInput();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == (1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                ByteString key = in.readBytes();
                return key.size() <= KEY_BYTES_MAX
                        ? key.toStringUtf8()
                        : key.substring(0, KEY_BYTES_MAX).toStringUtf8() + "…";
            }
            in.skipField(tag);
        }
        return "";
    }
}
