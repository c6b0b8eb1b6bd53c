package io.mq.grpc.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.topic.Page;
import io.mq.core.session.RepeatingSession;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.wire.RawMethods;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.RepeatingMessages;
import io.mq.proto.DeclareScheduleRequest;
import io.mq.proto.DeclareScheduleResponse;
import io.mq.proto.DeleteScheduleResponse;
import io.mq.proto.ListSchedulesRequest;
import io.mq.proto.ListSchedulesResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.Schedule;
import io.mq.proto.ScheduleName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements the calls for repeating schedules. */
public final class RepeatingCalls {

    /** The estimated memory of a schedule in a response, excluding its message. */
    private static final int SCHEDULE_BYTES = 1024;

    private final AuthInterceptor auth;
    private final UnaryResponder responses;

    public RepeatingCalls(AuthInterceptor auth, UnaryResponder responses) {
        this.auth = auth;
        this.responses = responses;
    }

    /** Returns a copy of the service in which this class handles its calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        RawMethods methods = new RawMethods(service);
        methods.replace(MessageQueueServiceGrpc.getDeclareScheduleMethod(), this::declare);
        methods.replace(MessageQueueServiceGrpc.getDescribeScheduleMethod(), this::describe);
        methods.replace(MessageQueueServiceGrpc.getListSchedulesMethod(), this::list);
        methods.replace(
                MessageQueueServiceGrpc.getPauseScheduleMethod(),
                byName(RepeatingSession::pause, RepeatingMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getResumeScheduleMethod(),
                byName(RepeatingSession::resume, RepeatingMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getRunScheduleMethod(),
                byName(RepeatingSession::runNow, RecordMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getDeleteScheduleMethod(),
                byName(RepeatingSession::delete, done -> DeleteScheduleResponse.getDefaultInstance()));
        return methods.build();
    }

    private interface NamedCall<R> {
        CompletableFuture<R> start(RepeatingSession schedules, String topic, String name);
    }

    private <R, A> ServerCalls.UnaryMethod<ScheduleName, A> byName(NamedCall<R> call, Function<R, A> toProto) {
        return (request, caller) ->
                responses.send(caller, () -> call.start(schedules(), request.getTopic(), request.getName()), toProto);
    }

    private void declare(DeclareScheduleRequest request, StreamObserver<DeclareScheduleResponse> caller) {
        responses.send(
                caller, () -> schedules().declare(RepeatingMessages.request(request)), RepeatingMessages::toProto);
    }

    private void describe(ScheduleName request, StreamObserver<Schedule> caller) {
        RepeatingSession schedules = schedules();
        responses.sendLarge(
                caller,
                () -> schedules.get(request.getTopic(), request.getName()),
                schedule -> SCHEDULE_BYTES
                        + schedule.message().map(message -> message.heapBytes()).orElse(0),
                RepeatingMessages::toProto);
    }

    private void list(ListSchedulesRequest request, StreamObserver<ListSchedulesResponse> caller) {
        RepeatingSession schedules = schedules();
        responses.sendLarge(
                caller,
                () -> schedules.list(
                        Optional.of(request.getTopic()).filter(topic -> !topic.isEmpty()),
                        new Page.Request(request.getNamePrefix(), request.getPageToken(), request.getPageSize())),
                page -> page.items().size() * SCHEDULE_BYTES,
                RepeatingMessages::toProto);
    }

    private RepeatingSession schedules() {
        return auth.currentSession().repeating();
    }
}
