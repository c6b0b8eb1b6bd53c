package io.mq.bench.echo;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.mq.bench.wire.SingleMessage;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.FrameResult;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishFrame;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares PublishStream with the PingStream echo, using one message per frame and many frames in flight. */
@Command(
        name = "stream",
        description = {
            "Compare streaming publishes with a streaming echo (PingStream) of the same size.",
            "Each frame has one message, which is fsynced before it is acknowledged."
        },
        sortOptions = false)
public final class StreamCommand extends EchoCommand {

    private static final List<Boolean> ECHOED = List.of(true);

    @Option(names = "--one-by-one", description = "Request a separate response for each publish result.")
    private boolean isOneByOne;

    StreamCommand() {
        super("stream");
    }

    @Override
    ClosedLoop publish(Channel channel, String topic, ByteString payload, int messagesInFlight) {
        return new StreamLoop<>(
                channel,
                MessageQueueServiceGrpc.getPublishStreamMethod(),
                PublishStreamRequest.newBuilder()
                        .setInit(PublishStreamInit.newBuilder().setTopic(topic).setGatherResults(!isOneByOne))
                        .build(),
                frame(payload),
                StreamCommand::written,
                messagesInFlight);
    }

    @Override
    ClosedLoop echo(Channel channel, ByteString payload, int messagesInFlight) {
        PingRequest request = PingRequest.newBuilder().setPayload(payload).build();
        return new StreamLoop<>(
                channel, AdminServiceGrpc.getPingStreamMethod(), request, request, answer -> ECHOED, messagesInFlight);
    }

    private static List<Boolean> written(PublishStreamResponse response) {
        List<FrameResult> results =
                response.hasResults() ? response.getResults().getResultsList() : List.of(response.getResult());
        return results.stream().map(FrameResult::hasWritten).toList();
    }

    /** Creates a request whose frame contains a single message. */
    static PublishStreamRequest frame(ByteString payload) {
        return PublishStreamRequest.newBuilder()
                .setFrame(PublishFrame.newBuilder().setFrameId(1).setBatch(SingleMessage.batch(payload)))
                .build();
    }
}
