package io.mq.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;

/** A response that supplies its own wire bytes, either already encoded or serialized from a protobuf message. */
interface RawAnswer {

    /** Returns the encoded response. gRPC calls this once, and reads the stream before the send returns. */
    InputStream stream();

    static <T extends Message> RawAnswer of(T message) {
        return () -> ProtoUtils.marshaller(message).stream(message);
    }

    static Marshaller<RawAnswer> marshaller() {
        return new Marshaller<>() {
            @Override
            public InputStream stream(RawAnswer answer) {
                return answer.stream();
            }

            @Override
            public RawAnswer parse(InputStream stream) {
                throw new UnsupportedOperationException("a server only writes responses");
            }
        };
    }
}
