package io.mq.grpc.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;

/** A response that supplies its own wire bytes, either already encoded or serialized from a protobuf message. */
public interface RawResponse {

    /** Returns the encoded response. gRPC calls this once, and reads the stream before the send returns. */
    InputStream stream();

    static <T extends Message> RawResponse of(T message) {
        return () -> ProtoUtils.marshaller(message).stream(message);
    }

    static Marshaller<RawResponse> marshaller() {
        return new Marshaller<>() {
            @Override
            public InputStream stream(RawResponse response) {
                return response.stream();
            }

            @Override
            public RawResponse parse(InputStream stream) {
                throw new UnsupportedOperationException("a server only writes responses");
            }
        };
    }
}
