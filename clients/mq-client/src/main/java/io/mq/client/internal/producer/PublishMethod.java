package io.mq.client.internal.producer;

import io.mq.proto.PublishStreamResponse;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.MethodDescriptor.Marshaller;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.io.InputStream;

/**
 * The gRPC method descriptor for {@code PublishStream}. Its marshaller writes batches as raw bytes, without building
 * protobuf objects.
 */
final class PublishMethod {

    static final MethodDescriptor<PublishFrame, PublishStreamResponse> DESCRIPTOR =
            MessageQueueServiceGrpc.getPublishStreamMethod().toBuilder(
                            new FrameMarshaller(),
                            MessageQueueServiceGrpc.getPublishStreamMethod().getResponseMarshaller())
                    .build();

    private PublishMethod() {}

    private static final class FrameMarshaller implements Marshaller<PublishFrame> {

        @Override
        public InputStream stream(PublishFrame frame) {
            return frame.init() == null
                    ? new FrameStream(frame)
                    : MessageQueueServiceGrpc.getPublishStreamMethod().streamRequest(frame.init());
        }

        @Override
        public PublishFrame parse(InputStream stream) {
            throw new UnsupportedOperationException("a client does not receive frames");
        }
    }
}
