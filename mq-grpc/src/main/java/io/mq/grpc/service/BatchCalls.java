package io.mq.grpc.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.Broker;
import io.mq.core.memory.Share;
import io.mq.core.session.Session;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.consume.ConsumeCall;
import io.mq.grpc.consume.ConsumeConfig;
import io.mq.grpc.consume.ConsumeStream;
import io.mq.grpc.consume.GroupCoordinators;
import io.mq.grpc.consume.QueueStream;
import io.mq.grpc.flow.FrameSize;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.flow.OutboundFlowInterceptor;
import io.mq.grpc.forward.ClientAddress;
import io.mq.grpc.publish.InFlightFrameLimit;
import io.mq.grpc.publish.PublishMarshallers;
import io.mq.grpc.publish.PublishMarshallers.StreamRequest;
import io.mq.grpc.publish.PublishStream;
import io.mq.grpc.publish.PublishStreamMessages;
import io.mq.grpc.publish.ReceivedFrame;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.RawMethods;
import io.mq.grpc.wire.RawResponse;
import io.mq.grpc.wire.RecordMessages;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.FetchRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishBatchResponse;
import io.mq.proto.PublishStreamResponse;

/**
 * Implements the calls that carry whole record batches: PublishStream, PublishBatch, Consume and Fetch. The batches are
 * read and written as raw bytes, without protobuf objects.
 */
public final class BatchCalls {

    private final Broker broker;
    private final AuthInterceptor auth;
    private final GroupCoordinators coordinators;
    private final UnaryResponder responses;
    private final EventLoops loops;
    private final InFlightFrameLimit frameLimit = new InFlightFrameLimit();
    private final ConsumeConfig consumeConfig;
    private final WriteStreams<PublishStream> streams;

    public BatchCalls(
            Broker broker,
            AuthInterceptor auth,
            GroupCoordinators coordinators,
            UnaryResponder responses,
            EventLoops loops,
            ConsumeConfig consumeConfig) {
        this.broker = broker;
        this.auth = auth;
        this.coordinators = coordinators;
        this.responses = responses;
        this.loops = loops;
        this.consumeConfig = consumeConfig;
        this.streams = new WriteStreams<>(broker);
    }

    /** Returns a copy of the service in which this class handles the batch calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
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
                        RawResponse.marshaller(),
                        ServerCalls.asyncBidiStreamingCall(this::consume))
                .replace(
                        MessageQueueServiceGrpc.getFetchMethod(),
                        ProtoUtils.marshaller(FetchRequest.getDefaultInstance()),
                        RawResponse.marshaller(),
                        ServerCalls.asyncUnaryCall(this::fetch))
                .build();
    }

    private StreamObserver<ConsumeRequest> consume(StreamObserver<RawResponse> caller) {
        ServerCallStreamObserver<RawResponse> call = (ServerCallStreamObserver<RawResponse>) caller;
        Session session = auth.currentSession();
        String client = ClientAddress.ofCurrentCall();
        OutboundFlow outbound = OutboundFlowInterceptor.ofCurrentCall();
        return new ConsumeCall(
                call,
                new ConsumeStream(session, coordinators, call, consumeConfig, client, outbound, loops.ifCurrent()),
                () -> new QueueStream(session, call, outbound, loops.currentOrNext(), consumeConfig, client));
    }

    private void fetch(FetchRequest request, StreamObserver<RawResponse> caller) {
        Session session = auth.currentSession();
        OutboundFlow outbound = OutboundFlowInterceptor.ofCurrentCall();
        ServerCallStreamObserver<RawResponse> call = (ServerCallStreamObserver<RawResponse>) caller;
        call.setOnCloseHandler(outbound::end);
        call.setOnCancelHandler(outbound::end);
        responses.send(
                caller,
                () -> {
                    FetchMessages.requireValid(request);
                    int bytesMax = Math.min(
                            FetchMessages.bytesMax(request), outbound.isMemoryShort() ? FrameSize.MIN : FrameSize.MAX);
                    return outbound.read(
                            () -> session.reader()
                                    .fetchBatches(
                                            request.getTopic(),
                                            request.getPartition(),
                                            request.getOffset(),
                                            bytesMax,
                                            FetchMessages.wait(request)),
                            fetched -> fetched.batches().remaining(),
                            responses.loop());
                },
                FetchMessages::toProto);
    }

    private StreamObserver<StreamRequest> publishStream(StreamObserver<PublishStreamResponse> caller) {
        return streams.open(onEnded -> new PublishStream(
                auth.currentSession(),
                (ServerCallStreamObserver<PublishStreamResponse>) caller,
                loops.current(),
                consumeConfig.scheduler(),
                broker.memory().account(Share.JOURNAL),
                frameLimit,
                onEnded));
    }

    private void publishBatch(ReceivedFrame frame, StreamObserver<PublishBatchResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> {
                    session.requirePublishQuota();
                    return session.publisher()
                            .publishBatch(
                                    frame.topic(),
                                    frame.partition(),
                                    PublishStreamMessages.batch(frame, true),
                                    RecordMessages.durability(frame.durability()),
                                    frame.due(),
                                    RecordMessages.deduplicationId(frame.deduplicationId()));
                },
                PublishStreamMessages::toProto);
    }

    /** Ends all publish streams at shutdown. */
    public void endAll() {
        streams.endAll("publish to another node, or retry after this node restarts");
    }
}
