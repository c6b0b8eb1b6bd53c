package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.support.Arguments;
import io.mq.client.internal.support.RecordProtos;
import io.mq.client.internal.support.Times;
import io.mq.proto.DeclareScheduleRequest;
import io.mq.proto.ListSchedulesRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.Schedule;
import io.mq.proto.ScheduleName;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.concurrent.CompletableFuture;

/**
 * Manages repeating schedules. Obtain an instance from {@link Admin#schedules}. Futures complete in the same way as
 * those of {@link Admin}, and fail with {@code SCHEDULE_NOT_FOUND} for an unknown name.
 *
 * <p>Thread-safe.
 */
public final class ScheduleAdmin {

    private final Connection connection;

    ScheduleAdmin(Connection connection) {
        this.connection = connection;
    }

    /**
     * Creates a schedule, or replaces its timing and message. An unchanged declaration changes nothing, so an
     * application can declare its schedules at every start.
     *
     * @throws IllegalArgumentException if the message has a partition or a deduplication id
     */
    public CompletableFuture<ScheduleInfo> declare(String topic, String name, ScheduleTiming timing, Message message) {
        Arguments.require(
                message.partition().isEmpty() && message.deduplicationId() == null,
                "a schedule's message cannot have a partition or a deduplication id; use a key to keep it in order");
        DeclareScheduleRequest.Builder request = DeclareScheduleRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setMissed(Schedule.Missed.valueOf(timing.missed().name()))
                .setMessage(RecordProtos.toProto(message.record()));
        timing.cron().ifPresent(request::setCron);
        timing.timeZone().ifPresent(request::setTimeZone);
        timing.every().ifPresent(interval -> request.setEvery(Times.toProto(interval)));
        return Unary.call(connection, MessageQueueServiceGrpc.getDeclareScheduleMethod(), request.build())
                .thenApply(response -> ScheduleInfo.of(response.getSchedule()));
    }

    /** Returns a schedule with its message. */
    public CompletableFuture<ScheduleInfo> describe(String topic, String name) {
        return call(MessageQueueServiceGrpc.getDescribeScheduleMethod(), topic, name)
                .thenApply(ScheduleInfo::of);
    }

    /**
     * Lists schedules, sorted by topic and name.
     *
     * @param topic a topic, or an empty string for all topics
     * @param pageToken the {@link Page#nextToken} of the previous page, or an empty string for the first page
     */
    public CompletableFuture<Page<ScheduleInfo>> list(String topic, String pageToken) {
        ListSchedulesRequest request = ListSchedulesRequest.newBuilder()
                .setTopic(topic)
                .setPageToken(pageToken)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getListSchedulesMethod(), request)
                .thenApply(response -> Page.of(
                        response.getSchedulesList().stream()
                                .map(ScheduleInfo::of)
                                .toList(),
                        response.getNextPageToken()));
    }

    /** Stops a schedule until it is resumed. Declaring it again does not resume it. */
    public CompletableFuture<ScheduleInfo> pause(String topic, String name) {
        return call(MessageQueueServiceGrpc.getPauseScheduleMethod(), topic, name)
                .thenApply(ScheduleInfo::of);
    }

    /** Continues a paused schedule with its next occurrence. */
    public CompletableFuture<ScheduleInfo> resume(String topic, String name) {
        return call(MessageQueueServiceGrpc.getResumeScheduleMethod(), topic, name)
                .thenApply(ScheduleInfo::of);
    }

    /**
     * Publishes the schedule's message once now, even if the schedule is paused. The client does not repeat a call whose
     * outcome is unknown, because that could publish twice.
     *
     * @return the message's id
     */
    public CompletableFuture<String> run(String topic, String name) {
        return call(MessageQueueServiceGrpc.getRunScheduleMethod(), topic, name)
                .thenApply(PublishResponse::getMessageId);
    }

    /** Deletes a schedule. The messages that it has published stay in the topic. */
    public CompletableFuture<Void> delete(String topic, String name) {
        return call(MessageQueueServiceGrpc.getDeleteScheduleMethod(), topic, name)
                .thenApply(response -> null);
    }

    private <A> CompletableFuture<A> call(MethodDescriptor<ScheduleName, A> method, String topic, String name) {
        return Unary.call(
                connection,
                method,
                ScheduleName.newBuilder().setTopic(topic).setName(name).build());
    }
}
