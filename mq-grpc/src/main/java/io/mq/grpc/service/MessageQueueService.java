package io.mq.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.delivery.Subscription;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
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
import io.mq.grpc.wire.PlanMessages;
import io.mq.grpc.wire.QueueMessages;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.StatusMapping;
import io.mq.grpc.wire.SubscribeMessages;
import io.mq.grpc.wire.Times;
import io.mq.grpc.wire.TopicMessages;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.AlterTopicResponse;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.CreateTopicResponse;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import io.mq.proto.PlanRequest;
import io.mq.proto.PlanResponse;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SubscribeRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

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
            var _ = opened.thenAcceptAsync(subscription -> subscription.endLater(reason), loop);
        });
        LargeMessageTracker large = new LargeMessageTracker();
        ConsumerThrottle throttle = new ConsumerThrottle(session, timer, () -> {
            var _ = opened.thenAcceptAsync(Subscription::resume, loop);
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
    public void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> caller) {
        ServerCallStreamObserver<ReceiveResponse> call = (ServerCallStreamObserver<ReceiveResponse>) caller;
        OutboundFlow outbound = OutboundFlowInterceptor.ofCurrentCall();
        Executor loop = responses.loop();
        call.setOnCloseHandler(outbound::end);
        responses.send(caller, () -> {
            CompletableFuture<LeasedBatch> leased = auth.currentSession()
                    .queues()
                    .receive(
                            QueueMessages.request(request, ClientAddress.ofCurrentCall()),
                            request.getMessagesMax(),
                            Times.duration("wait", request.getWait()));
            CompletableFuture<List<LeasedMessage>> response = leased.thenComposeAsync(
                            leasedBatch -> outbound.read(() -> leased, LeasedBatch::bytes, loop), loop)
                    .thenComposeAsync(LeasedBatch::open, loop);
            call.setOnCancelHandler(() -> {
                outbound.end();
                // Release the leases only if the client cancelled before the response was complete. After that point,
                // the client may have received the messages and be processing them.
                if (!response.isDone() && !leased.cancel(false)) {
                    var _ = leased.thenAcceptAsync(LeasedBatch::release, loop);
                }
            });
            return response.thenCombineAsync(
                    leased, (messages, leasedBatch) -> QueueMessages.toProto(messages, leasedBatch.terms()), loop);
        });
    }

    @Override
    public StreamObserver<ConsumeRequest> join(StreamObserver<ConsumeResponse> caller) {
        JoinStream stream = coordinators.serve(auth.currentSession(), ClientAddress.ofCurrentCall(), caller);
        ((ServerCallStreamObserver<ConsumeResponse>) caller).setOnCancelHandler(stream::cancelled);
        return stream;
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> caller) {
        Session session = auth.currentSession();
        responses.send(
                caller,
                () -> PlannedCalls.of(session).alterTopic(request),
                altered -> AlterTopicResponse.newBuilder()
                        .setTopic(describe(session, altered.result()))
                        .build());
    }

    private static io.mq.proto.TopicDescription describe(Session session, Topic topic) {
        return TopicMessages.toProto(session.topics().describe(topic));
    }

    @Override
    public void plan(PlanRequest request, StreamObserver<PlanResponse> caller) {
        PlanSession plans = auth.currentSession().plans();
        responses.send(caller, () -> PlannedCalls.plan(plans, request), PlanMessages::toProto);
    }
}
