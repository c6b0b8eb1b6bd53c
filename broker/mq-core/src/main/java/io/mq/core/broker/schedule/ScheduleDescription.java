package io.mq.core.broker.schedule;

import io.mq.batch.Record;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Timing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A schedule and its state.
 *
 * @param message present only in the result of a request for one schedule, if the caller may read it
 * @param owner the user who last declared the schedule; empty for an anonymous caller
 * @param nextTimes empty while the schedule is paused
 * @param lastDue the due time of the last occurrence; manual runs do not count
 * @param problem why the schedule cannot publish
 */
public record ScheduleDescription(
        String topic,
        String name,
        Timing timing,
        MissedPolicy missed,
        Optional<Record> message,
        String owner,
        boolean isPaused,
        Instant createdAt,
        List<Instant> nextTimes,
        Optional<Instant> lastDue,
        Optional<String> problem) {}
