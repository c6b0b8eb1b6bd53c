package io.mq.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.topic.Page;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.delivery.Subscription;
import io.mq.core.message.topic.Topic;
import io.mq.core.session.PlanSession;
import io.mq.core.session.Session;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.consume.CallSubscriber;
import io.mq.grpc.consume.GroupCoordinators;
import io.mq.grpc.consume.JoinStream;
import io.mq.grpc.consume.LargeMessageTracker;
import io.mq.grpc.consume.MessageSource;
import io.mq.grpc.consume.QueueSubscriber;
import io.mq.grpc.flow.ConsumerThrottle;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.flow.OutboundFlowInterceptor;
import io.mq.grpc.forward.ClientAddress;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.grpc.wire.GroupMessages;
import io.mq.grpc.wire.IdleGroupMessages;
import io.mq.grpc.wire.PlanMessages;
import io.mq.grpc.wire.PurgeMessages;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.SeekMessages;
import io.mq.grpc.wire.StartPositions;
import io.mq.grpc.wire.StatusMapping;
import io.mq.grpc.wire.SubscribeMessages;
import io.mq.grpc.wire.TopicMessages;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.AlterTopicResponse;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.CommitOffsetResponse;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.CreateTopicResponse;
import io.mq.proto.DeleteConsumerGroupRequest;
import io.mq.proto.DeleteConsumerGroupResponse;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.DeleteTopicResponse;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.DescribeTopicResponse;
import io.mq.proto.FetchOffsetsRequest;
import io.mq.proto.FetchOffsetsResponse;
import io.mq.proto.ListConsumerGroupsRequest;
import io.mq.proto.ListConsumerGroupsResponse;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.ListTopicsResponse;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import io.mq.proto.PeekRequest;
import io.mq.proto.PeekResponse;
import io.mq.proto.PlanRequest;
import io.mq.proto.PlanResponse;
import io.mq.proto.PruneConsumerGroupsRequest;
import io.mq.proto.PruneConsumerGroupsResponse;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.PurgeConsumerGroupRequest;
import io.mq.proto.PurgeResponse;
import io.mq.proto.PurgeTopicRequest;
import io.mq.proto.SeekRequest;
import io.mq.proto.SeekResponse;
import io.mq.proto.SubscribeRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/**
 * Implements the gRPC service for applications, except for the calls in this package's {@code …Calls} classes.
 * Handlers run on the event loops and never block. Queries that scan many topics or groups run on a separate thread.
 */
public final class MessageQueueService extends MessageQueueServiceImplBase {

    private final UnaryResponder responses;
    private final EventLoops loops;
    private final AuthInterceptor auth;
    private final GroupCoordinators coordinators;
    private final ScheduledExecutorService timer;

    public MessageQueueService(
            UnaryResponder responses,
            EventLoops loops,
            AuthInterceptor auth,
            GroupCoordinators coordinators,
            ScheduledExecutorService timer) {
        this.timer = timer;
        this.auth = auth;
        this.coordinators = coordinators;
        this.responses = responses;
        this.loops = loops;
    }

    @Override
    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> session.topics()
                        .create(request.getName(), request.getPartitions(), TopicMessages.config(request.getConfig())),
                created -> CreateTopicResponse.newBuilder()
                        .setSuccess(true)
                        .setTopic(describe(session, created.topic()))
                        .setCreated(created.isNew())
                        .build());
    }

    @Override
    public void publish(PublishRequest request, StreamObserver<PublishResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller, () -> session.publisher().publish(RecordMessages.request(request)), RecordMessages::toProto);
    }

    @Override
    public void subscribe(SubscribeRequest request, StreamObserver<Message> caller) {
        ServerCallStreamObserver<Message> call = (ServerCallStreamObserver<Message>) caller;
        OutboundFlow outbound = OutboundFlowInterceptor.ofCurrentCall();
        String client = ClientAddress.ofCurrentCall();
        if (auth.currentSession().queues().isQueue(request.getConsumerGroup())) {
            new QueueSubscriber(auth.currentSession(), call, outbound, loops.currentOrNext(), timer)
                    .begin(request, client);
            return;
        }
        Executor loop = loops.current();
        CompletableFuture<Subscription> opened = new CompletableFuture<>();
        Session session = auth.currentSession().longLived(reason -> {
            var unused = opened.thenAcceptAsync(subscription -> subscription.endLater(reason), loop);
        });
        LargeMessageTracker large = new LargeMessageTracker();
        ConsumerThrottle throttle = new ConsumerThrottle(session, timer, () -> {
            var unused = opened.thenAcceptAsync(Subscription::resume, loop);
        });
        try {
            ConsumeInit init = ConsumeMessages.withConsumerId(SubscribeMessages.asInit(request), session);
            MessageSource source = coordinators.messageSource(session, init, client);
            Subscription subscription = source.subscribe(
                    SubscribeMessages.request(request, client).withConsumerId(init.getConsumerId()),
                    new CallSubscriber(call, loops.ifCurrent(), outbound, large, throttle));
            source.begin(() -> {});
            opened.complete(subscription);
            outbound.onAdmitted(subscription::resume);
            // Resume once now, because the call may have been granted memory before onAdmitted was registered.
            subscription.resume();
            // It is safe to set these handlers after delivery has started, because gRPC invokes them only after this
            // method has returned.
            call.setOnReadyHandler(() -> {
                outbound.ready();
                large.drained();
                subscription.resume();
            });
            call.setOnCloseHandler(() -> {
                outbound.end();
                session.close();
            });
            call.setOnCancelHandler(() -> {
                outbound.end();
                session.close();
                if (!outbound.isReset()) {
                    large.cancelled().ifPresent(source::cancelledAfter);
                }
                subscription.cancel();
            });
        } catch (RuntimeException e) {
            session.close();
            caller.onError(StatusMapping.toException(e));
        }
    }

    @Override
    public StreamObserver<ConsumeRequest> join(StreamObserver<ConsumeResponse> caller) {
        JoinStream stream = coordinators.serve(auth.currentSession(), ClientAddress.ofCurrentCall(), caller);
        ((ServerCallStreamObserver<ConsumeResponse>) caller).setOnCancelHandler(stream::cancelled);
        return stream;
    }

    @Override
    public void peek(PeekRequest request, StreamObserver<PeekResponse> caller) {
        Session session = auth.currentSession();
        responses.sendLarge(
                caller,
                () -> session.reader()
                        .peek(
                                request.getTopic(),
                                request.getPartition(),
                                StartPositions.of("from", request.getFrom()),
                                FetchMessages.messagesMax(request),
                                FetchMessages.PEEK_BYTES_MAX),
                FetchMessages::bytes,
                FetchMessages::toProto);
    }

    @Override
    public void commitOffset(CommitOffsetRequest request, StreamObserver<CommitOffsetResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> session.groups()
                        .commit(
                                request.getConsumerGroup(),
                                request.getTopic(),
                                request.getPartition(),
                                request.getOffset(),
                                request.getMetadata()),
                committed -> CommitOffsetResponse.newBuilder()
                        .setSuccess(true)
                        .setCommittedOffset(committed.offset())
                        .build());
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> caller) {
        Session session = auth.currentSession();
        responses.compute(caller, () -> {
            Page<TopicDescription> page = Page.of(
                    session.topics().list(),
                    description -> description.topic().name(),
                    new Page.Request(request.getNamePrefix(), request.getPageToken(), request.getPageSize()));
            ListTopicsResponse.Builder response =
                    ListTopicsResponse.newBuilder().setNextPageToken(page.nextToken());
            page.items().forEach(description -> response.addTopics(TopicMessages.toSummary(description)));
            return response.build();
        });
    }

    @Override
    public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> caller) {
        Session session = auth.currentSession();
        responses.compute(caller, () -> {
            var description = session.topics().describe(request.getName());
            return DescribeTopicResponse.newBuilder()
                    .setTopic(TopicMessages.toProto(description))
                    .addAllAbsentGroups(session.topics().absentGroups(description.topic()).stream()
                            .map(IdleGroupMessages::toProto)
                            .toList())
                    .build();
        });
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> planned(session).alterTopic(request),
                altered -> AlterTopicResponse.newBuilder()
                        .setTopic(describe(session, altered.result()))
                        .build());
    }

    private static io.mq.proto.TopicDescription describe(Session session, Topic topic) {
        return TopicMessages.toProto(session.topics().describe(topic));
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller, () -> planned(session).deleteTopic(request), to(DeleteTopicResponse.getDefaultInstance()));
    }

    @Override
    public void purgeTopic(PurgeTopicRequest request, StreamObserver<PurgeResponse> caller) {
        PlanSession plans = auth.currentSession().plans();
        responses.send(
                caller,
                () -> plans.purgeTopic(
                        request.getTopic(),
                        PurgeMessages.partition(request),
                        PurgeMessages.before(request),
                        PlanMessages.confirmation(request.getDryRun(), request.getPlan())),
                PurgeMessages::toProto);
    }

    @Override
    public void purgeConsumerGroup(PurgeConsumerGroupRequest request, StreamObserver<PurgeResponse> caller) {
        PlanSession plans = auth.currentSession().plans();
        responses.send(
                caller,
                () -> plans.purgeGroup(
                        request.getConsumerGroup(),
                        PurgeMessages.topic(request),
                        PlanMessages.confirmation(request.getDryRun(), request.getPlan())),
                PurgeMessages::toProto);
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> caller) {
        Session session = auth.currentSession();
        responses.compute(
                caller,
                () -> GroupMessages.toOffsets(
                        session.groups().offsets(request.getConsumerGroup(), request.getTopic())));
    }

    @Override
    public void seek(SeekRequest request, StreamObserver<SeekResponse> caller) {
        Session session = auth.currentSession();
        responses.send(caller, () -> planned(session).seek(request), SeekMessages::toProto);
    }

    @Override
    public void listConsumerGroups(
            ListConsumerGroupsRequest request, StreamObserver<ListConsumerGroupsResponse> caller) {
        Session session = auth.currentSession();
        responses.compute(caller, () -> {
            Page<String> page = Page.of(
                    session.groups().names(),
                    Function.identity(),
                    new Page.Request(request.getNamePrefix(), request.getPageToken(), request.getPageSize()));
            return ListConsumerGroupsResponse.newBuilder()
                    .addAllConsumerGroups(page.items())
                    .setNextPageToken(page.nextToken())
                    .build();
        });
    }

    @Override
    public void describeConsumerGroup(
            DescribeConsumerGroupRequest request, StreamObserver<DescribeConsumerGroupResponse> caller) {
        Session session = auth.currentSession();
        responses.compute(caller, () -> GroupMessages.toProto(session.groups().describe(request.getConsumerGroup())));
    }

    @Override
    public void deleteConsumerGroup(
            DeleteConsumerGroupRequest request, StreamObserver<DeleteConsumerGroupResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> planned(session).deleteGroup(request),
                to(DeleteConsumerGroupResponse.getDefaultInstance()));
    }

    @Override
    public void pruneConsumerGroups(
            PruneConsumerGroupsRequest request, StreamObserver<PruneConsumerGroupsResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> planned(session).pruneGroups(request),
                pruned -> IdleGroupMessages.toProto(pruned.result()));
    }

    @Override
    public void plan(PlanRequest request, StreamObserver<PlanResponse> caller) {
        PlanSession plans = auth.currentSession().plans();
        responses.send(caller, () -> PlannedCalls.plan(plans, request), PlanMessages::toProto);
    }

    private static PlannedCalls planned(Session session) {
        return new PlannedCalls(session.plans(), false);
    }

    private static <T> Function<Object, T> to(T response) {
        return ignored -> response;
    }
}
