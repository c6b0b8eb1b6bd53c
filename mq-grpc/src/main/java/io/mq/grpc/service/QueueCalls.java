package io.mq.grpc.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mq.core.message.Bounds;
import io.mq.core.queue.admin.Explanation;
import io.mq.core.queue.admin.ListedMessage;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.session.ScheduleSession.Cancelled;
import io.mq.core.session.Session;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.flow.OutboundFlowInterceptor;
import io.mq.grpc.forward.ClientAddress;
import io.mq.grpc.wire.BacklogMessages;
import io.mq.grpc.wire.GroupMessages;
import io.mq.grpc.wire.QueueMessages;
import io.mq.grpc.wire.RawMethods;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.ScheduleMessages;
import io.mq.grpc.wire.Times;
import io.mq.proto.CancelMatchingScheduledRequest;
import io.mq.proto.CancelScheduledResponse;
import io.mq.proto.ChangedMessages;
import io.mq.proto.EditMessageRequest;
import io.mq.proto.ExplainDeliveryRequest;
import io.mq.proto.ListQueuedMessagesRequest;
import io.mq.proto.ListQueuedMessagesResponse;
import io.mq.proto.ListScheduledRequest;
import io.mq.proto.ListScheduledResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.QueuedMessages;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.ResumeConsumerGroupResponse;
import io.mq.proto.SettleResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements the unary calls for queue groups and scheduled messages. */
public final class QueueCalls {
    private final AuthInterceptor auth;
    private final UnaryResponder responses;

    public QueueCalls(AuthInterceptor auth, UnaryResponder responses) {
        this.auth = auth;
        this.responses = responses;
    }

    /** Returns a copy of the service in which this class handles the queue calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        RawMethods methods = new RawMethods(service);
        methods.replace(MessageQueueServiceGrpc.getReceiveMethod(), this::receive);
        methods.replace(MessageQueueServiceGrpc.getListQueuedMessagesMethod(), this::list);
        methods.replace(
                MessageQueueServiceGrpc.getSettleMethod(),
                unaryHandler(
                        (session, request) -> QueueMessages.settle(
                                session,
                                request.getTopic(),
                                request.getConsumerGroup(),
                                QueueMessages.requireNoRanges(request.getSettlementsList()),
                                QueueMessages::toProto,
                                responses.loop()),
                        Function.<SettleResponse>identity()));
        methods.replace(
                MessageQueueServiceGrpc.getAlterConsumerGroupMethod(),
                unaryHandler(
                        (session, request) -> session.queues()
                                .changeGroup(
                                        request.getConsumerGroup(),
                                        GroupMessages.change(request.getSettings()),
                                        request.getTopicsList())
                                .thenApplyAsync(GroupMessages::toProto, responses.loop()),
                        response -> response));
        methods.replace(
                MessageQueueServiceGrpc.getPauseConsumerGroupMethod(),
                unaryHandler(
                        (session, request) -> session.queues()
                                .pauseGroup(
                                        request.getConsumerGroup(),
                                        Times.optional("duration", request.hasDuration(), request.getDuration())),
                        GroupMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getResumeConsumerGroupMethod(),
                unaryHandler(
                        (session, request) -> session.queues().resumeGroup(request.getConsumerGroup()),
                        done -> ResumeConsumerGroupResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getExplainDeliveryMethod(),
                unaryHandler(QueueCalls::explain, BacklogMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getFreeMessagesMethod(),
                unaryHandler(
                        (session, request) -> session.queues()
                                .free(
                                        request.getTopic(),
                                        request.getConsumerGroup(),
                                        BacklogMessages.places(request.getMessagesList())),
                        BacklogMessages::changed));
        methods.replace(
                MessageQueueServiceGrpc.getSkipMessagesMethod(),
                unaryHandler(this::skip, Function.<ChangedMessages>identity()));
        methods.replace(
                MessageQueueServiceGrpc.getEditMessageMethod(),
                unaryHandler(QueueCalls::edit, BacklogMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getRedriveMethod(),
                unaryHandler(
                        (session, request) -> request.getPlan().isEmpty()
                                ? session.queues()
                                        .redrive(
                                                request.getTopic(),
                                                request.getConsumerGroup(),
                                                BacklogMessages.request(request))
                                : new PlannedCalls(session.plans(), false)
                                        .redrive(request)
                                        .thenApplyAsync(
                                                started -> started.result().job(), responses.loop()),
                        BacklogMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getCancelScheduledMethod(),
                unaryHandler(
                        (session, request) -> session.schedule().cancel(request.getTopic(), request.getScheduleId()),
                        done -> CancelScheduledResponse.getDefaultInstance()));
        methods.replace(MessageQueueServiceGrpc.getListScheduledMethod(), this::listScheduled);
        methods.replace(
                MessageQueueServiceGrpc.getCancelMatchingScheduledMethod(),
                unaryHandler(QueueCalls::cancelMatching, ScheduleMessages::toProto));
        return methods.build();
    }

    private <Q, R, A> ServerCalls.UnaryMethod<Q, A> unaryHandler(
            BiFunction<Session, Q, CompletableFuture<R>> call, Function<R, A> toProto) {
        return (request, caller) -> responses.send(caller, () -> call.apply(auth.currentSession(), request), toProto);
    }

    private void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> caller) {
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
                    var unused = leased.thenAcceptAsync(LeasedBatch::release, loop);
                }
            });
            return response.thenCombineAsync(
                    leased, (messages, leasedBatch) -> QueueMessages.toProto(messages, leasedBatch.terms()), loop);
        });
    }

    private void list(ListQueuedMessagesRequest request, StreamObserver<ListQueuedMessagesResponse> caller) {
        Session session = auth.currentSession();
        responses.sendLarge(
                caller,
                () -> session.queues()
                        .list(request.getTopic(), request.getConsumerGroup(), BacklogMessages.request(request)),
                BacklogMessages::bytes,
                BacklogMessages::toProto);
    }

    private void listScheduled(ListScheduledRequest request, StreamObserver<ListScheduledResponse> caller) {
        Session session = auth.currentSession();
        responses.sendLarge(
                caller,
                () -> session.schedule()
                        .list(
                                ScheduleMessages.query(
                                        request.getTopic(), request.getCriteria(), request.getPageToken()),
                                ScheduleMessages.pageSize(request),
                                Integer.MAX_VALUE),
                ScheduleMessages::bytes,
                ScheduleMessages::toProto);
    }

    private static CompletableFuture<Cancelled> cancelMatching(
            Session session, CancelMatchingScheduledRequest request) {
        return session.schedule()
                .cancelMatching(
                        ScheduleMessages.query(request.getTopic(), request.getCriteria(), request.getPageToken()),
                        request.getAll(),
                        request.getDryRun());
    }

    private static CompletableFuture<Explanation> explain(Session session, ExplainDeliveryRequest request) {
        String group = request.getConsumerGroup();
        MessagePlace place = new MessagePlace(request.getPartition(), request.getOffset());
        return request.hasId()
                ? session.queues().explain(request.getTopic(), group, request.getId())
                : session.queues().explain(request.getTopic(), group, place);
    }

    private CompletableFuture<ChangedMessages> skip(Session session, QueuedMessages request) {
        String group = request.getConsumerGroup();
        if (!request.hasId()) {
            return session.queues()
                    .skip(request.getTopic(), group, BacklogMessages.places(request.getMessagesList()))
                    .thenApplyAsync(BacklogMessages::changed, responses.loop());
        }
        if (request.getMessagesCount() > 0) {
            throw Bounds.invalid("id", "cannot be combined with messages");
        }
        return session.queues()
                .cancel(request.getTopic(), group, request.getId())
                .thenApplyAsync(
                        result -> ChangedMessages.newBuilder()
                                .setChanged(result.changed())
                                .setCancelled(result.isCancelled())
                                .build(),
                        responses.loop());
    }

    private static CompletableFuture<ListedMessage> edit(Session session, EditMessageRequest request) {
        return session.queues()
                .edit(
                        request.getTopic(),
                        request.getConsumerGroup(),
                        new MessagePlace(request.getPartition(), request.getOffset()),
                        request.hasPayload()
                                ? Optional.of(request.getPayload().asReadOnlyByteBuffer())
                                : Optional.empty(),
                        RecordMessages.headers(request.getHeadersMap()),
                        Set.of());
    }
}
