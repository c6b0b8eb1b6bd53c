package io.mq.grpc;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.Broker;
import io.mq.core.error.BrokerException;
import io.mq.core.memory.Share;
import io.mq.core.session.Session;
import io.mq.grpc.PublishMarshallers.StreamRequest;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.FetchRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishBatchResponse;
import io.mq.proto.PublishStreamResponse;

/**
 * Implements the calls that carry whole record batches: PublishStream, PublishBatch, Consume and Fetch. The batches are
 * read and written as raw bytes, without protobuf objects.
 */
final class BatchCalls {

    private final Broker broker;
    private final SignedCalls calls;
    private final Homes homes;
    private final Answers answers;
    private final EventLoops loops;
    private final FrameShares shares = new FrameShares();
    private final ConsumeConfig consumeConfig;
    private final OpenStreams<PublishStream> streams = new OpenStreams<>();

    BatchCalls(
            Broker broker,
            SignedCalls calls,
            Homes homes,
            Answers answers,
            EventLoops loops,
            ConsumeConfig consumeConfig) {
        this.broker = broker;
        this.calls = calls;
        this.homes = homes;
        this.answers = answers;
        this.loops = loops;
        this.consumeConfig = consumeConfig;
    }

    /** Returns a copy of the service in which this class handles the batch calls. */
    ServerServiceDefinition in(ServerServiceDefinition service) {
        return new RawMethods(service)
                .replace(
                        MessageQueueServiceGrpc.getPublishStreamMethod(),
                        PublishMarshallers.streamRequests(),
                        ProtoUtils.marshaller(PublishStreamResponse.getDefaultInstance()),
                        ServerCalls.asyncBidiStreamingCall(this::publishStream))
                .replace(
                        MessageQueueServiceGrpc.getPublishBatchMethod(),
                        PublishMarshallers.batchRequests(),
                        ProtoUtils.marshaller(PublishBatchResponse.getDefaultInstance()),
                        ServerCalls.asyncUnaryCall(this::publishBatch))
                .replace(
                        MessageQueueServiceGrpc.getConsumeMethod(),
                        ProtoUtils.marshaller(ConsumeRequest.getDefaultInstance()),
                        RawAnswer.marshaller(),
                        ServerCalls.asyncBidiStreamingCall(this::consume))
                .replace(
                        MessageQueueServiceGrpc.getFetchMethod(),
                        ProtoUtils.marshaller(FetchRequest.getDefaultInstance()),
                        RawAnswer.marshaller(),
                        ServerCalls.asyncUnaryCall(this::fetch))
                .build();
    }

    private StreamObserver<ConsumeRequest> consume(StreamObserver<RawAnswer> caller) {
        ServerCallStreamObserver<RawAnswer> call = (ServerCallStreamObserver<RawAnswer>) caller;
        Session session = calls.ofCurrentCall();
        String client = ClientAddress.ofCurrentCall();
        Outlet outlet = Outlets.ofCurrentCall();
        return new ConsumeCall(
                call,
                new ConsumeStream(session, homes, call, consumeConfig, client, outlet, loops.ifCurrent()),
                () -> new QueueStream(session, call, outlet, loops.near(), consumeConfig, client));
    }

    private void fetch(FetchRequest request, StreamObserver<RawAnswer> caller) {
        Session session = calls.ofCurrentCall();
        Outlet outlet = Outlets.ofCurrentCall();
        ServerCallStreamObserver<RawAnswer> call = (ServerCallStreamObserver<RawAnswer>) caller;
        call.setOnCloseHandler(outlet::end);
        call.setOnCancelHandler(outlet::end);
        answers.send(
                caller,
                () -> {
                    FetchMessages.requireValid(request);
                    int bytesMax = Math.min(
                            FetchMessages.bytesMax(request), outlet.isMemoryShort() ? FrameSize.MIN : FrameSize.MAX);
                    return outlet.read(
                            () -> session.fetchBatches(
                                    request.getTopic(),
                                    request.getPartition(),
                                    request.getOffset(),
                                    bytesMax,
                                    FetchMessages.wait(request)),
                            fetched -> fetched.batches().remaining(),
                            answers.loop());
                },
                FetchMessages::toProto);
    }

    private StreamObserver<StreamRequest> publishStream(StreamObserver<PublishStreamResponse> caller) {
        PublishStream opened = streams.open(onEnded -> new PublishStream(
                calls.ofCurrentCall(),
                (ServerCallStreamObserver<PublishStreamResponse>) caller,
                loops.current(),
                consumeConfig.scheduler(),
                broker.memory().account(Share.JOURNAL),
                shares,
                onEnded));
        // The node may have lost leadership before the new stream was registered.
        endAllUnlessLeading();
        return opened;
    }

    private void publishBatch(ReceivedFrame frame, StreamObserver<PublishBatchResponse> caller) {
        Session session = calls.ofCurrentCall();
        answers.send(
                caller,
                () -> {
                    session.requireRoomToPublish();
                    return session.publishBatch(
                            frame.topic(),
                            frame.partition(),
                            PublishStreamMessages.batch(frame, true),
                            RecordMessages.durability(frame.durability()),
                            frame.due());
                },
                PublishStreamMessages::toProto);
    }

    /**
     * Ends all publish streams if this node can no longer accept publishes, so that clients reconnect to the leader.
     */
    void endAllUnlessLeading() {
        if (!broker.leadership().isLeading() && !broker.takesMessagesAnywhere()) {
            streams.endAll(BrokerException.notLeading("this node is not the leader; retry the call"));
        }
    }

    /** Ends all publish streams at shutdown. */
    void endAll() {
        streams.endAll("publish to another node, or retry after this node restarts");
    }
}
