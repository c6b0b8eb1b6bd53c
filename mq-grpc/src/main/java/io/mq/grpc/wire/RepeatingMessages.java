package io.mq.grpc.wire;

import io.mq.batch.Record;
import io.mq.core.broker.schedule.Declared;
import io.mq.core.broker.schedule.ScheduleDescription;
import io.mq.core.broker.schedule.ScheduleRequest;
import io.mq.core.broker.topic.Page;
import io.mq.core.message.Bounds;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Timing;
import io.mq.core.message.topic.Expiry;
import io.mq.proto.DeclareScheduleRequest;
import io.mq.proto.DeclareScheduleResponse;
import io.mq.proto.ListSchedulesResponse;
import io.mq.proto.Schedule;

/** Converts repeating schedules between their protobuf form and the broker's types. */
public final class RepeatingMessages {

    private RepeatingMessages() {}

    public static ScheduleRequest request(DeclareScheduleRequest request) {
        Record message = RecordMessages.record(request.getMessage());
        return new ScheduleRequest(
                request.getTopic(),
                request.getName(),
                new Timing(request.getCron(), request.getTimeZone(), Times.duration("every", request.getEvery())),
                switch (request.getMissed()) {
                    case MISSED_UNSPECIFIED, ONE -> MissedPolicy.ONE;
                    case NONE -> MissedPolicy.NONE;
                    case UNRECOGNIZED -> throw Bounds.invalid("missed", "must be ONE, NONE or unset");
                },
                request.hasTtl() ? Expiry.withTtl(message, Times.duration("ttl", request.getTtl())) : message);
    }

    public static DeclareScheduleResponse toProto(Declared declared) {
        return DeclareScheduleResponse.newBuilder()
                .setSchedule(toProto(declared.schedule()))
                .setOutcome(DeclareScheduleResponse.Outcome.valueOf(
                        declared.outcome().name()))
                .build();
    }

    public static ListSchedulesResponse toProto(Page<ScheduleDescription> page) {
        var response = ListSchedulesResponse.newBuilder().setNextPageToken(page.nextToken());
        page.items().forEach(schedule -> response.addSchedules(toProto(schedule)));
        return response.build();
    }

    public static Schedule toProto(ScheduleDescription schedule) {
        Timing timing = schedule.timing();
        Schedule.Builder proto = Schedule.newBuilder()
                .setTopic(schedule.topic())
                .setName(schedule.name())
                .setCron(timing.cron())
                .setTimeZone(timing.zone())
                .setMissed(Schedule.Missed.valueOf(schedule.missed().name()))
                .setOwner(schedule.owner())
                .setPaused(schedule.isPaused())
                .setCreatedAt(Times.toProto(schedule.createdAt()));
        if (!timing.isCron()) {
            proto.setEvery(Times.toProto(timing.interval()));
        }
        schedule.message().ifPresent(message -> proto.setMessage(RecordMessages.toRecord(message)));
        schedule.nextTimes().forEach(time -> proto.addNextTimes(Times.toProto(time)));
        schedule.lastDue().ifPresent(time -> proto.setLastDueAt(Times.toProto(time)));
        schedule.problem().ifPresent(proto::setProblem);
        return proto.build();
    }
}
