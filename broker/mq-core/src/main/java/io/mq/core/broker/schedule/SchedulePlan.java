package io.mq.core.broker.schedule;

import io.mq.batch.Record;
import io.mq.core.message.Bounds;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.Timing;
import io.mq.core.message.topic.Topic;
import io.mq.core.repeating.Recurrence;
import io.mq.core.state.schedule.OccurrenceCursor;
import io.mq.core.state.schedule.ScheduleProgress;

/** What is computed about a schedule before it is due, so that little is left to do then. Not thread-safe. */
final class SchedulePlan {

    /** An occurrence is missed once it is late by a tenth of its period, but no sooner than an election can end. */
    private static final long GRACE_MILLIS_MIN = 5_000;

    private static final long GRACE_MILLIS_MAX = 60_000;

    /** A smaller step back of the clock is not worth an operator's attention. */
    private static final long CLOCK_TOLERANCE_MILLIS = 60_000;

    private final Topic topic;
    private final Schedule schedule;
    private final Recurrence recurrence;
    private final int partition;
    private final int messageBytes;
    private ScheduleProgress progress;
    private long dueAt;

    /** @throws BrokerException if the timing or the message is no longer valid */
    SchedulePlan(Topic topic, Schedule schedule, Templates templates, long now) {
        Record message = templates.read(schedule);
        templates.requirePublishable(topic, schedule.key().name(), message, now);
        this.topic = topic;
        this.schedule = schedule;
        this.recurrence = recurrenceOf(schedule.timing());
        this.partition = Templates.partitionOf(topic, schedule.key().name(), message);
        this.messageBytes = message.sizeInBytes();
    }

    static Recurrence recurrenceOf(Timing timing) {
        if (timing.isCron() != timing.interval().isZero()) {
            throw Bounds.invalid("cron", "or every (1s or more) must be set, but not both");
        }
        if (!timing.isCron() && !timing.zone().isEmpty()) {
            throw Bounds.invalid("time_zone", "applies only to cron; leave it out for an interval");
        }
        return timing.isCron() ? Recurrence.cron(timing.cron(), timing.zone()) : Recurrence.every(timing.interval());
    }

    /** Returns the first occurrence after a time that the schedule's cursor allows. */
    static long nextAfter(Recurrence recurrence, ScheduleProgress progress, long time) {
        OccurrenceCursor cursor = progress.cursor();
        long next = recurrence.next(Math.max(time, cursor.gapFrom()), progress.anchor());
        return cursor.allows(next) ? next : recurrence.next(cursor.through(), progress.anchor());
    }

    @SuppressWarnings("ReferenceEquality") // Both are immutable, and comparing payloads would be slow.
    boolean isFor(Topic currentTopic, Schedule current) {
        return topic == currentTopic && schedule == current;
    }

    void follow(ScheduleProgress current, long now) {
        if (progress == null || progress.revision() != current.revision()) {
            progress = current;
            dueAt = nextAfter(
                    recurrence, current, Math.min(now, current.cursor().through()));
        }
    }

    long dueAt() {
        return dueAt;
    }

    int partition() {
        return partition;
    }

    int messageBytes() {
        return messageBytes;
    }

    /** Applies the policy for missed occurrences. Returns whether any was left out. */
    boolean skipMissed(long now) {
        long first = dueAt;
        if (now - first <= GRACE_MILLIS_MIN || isRecent(first, now)) {
            return false;
        }
        long latest = recurrence.latest(now, progress.anchor());
        boolean keepsLatest = schedule.missed() == MissedPolicy.ONE || isRecent(latest, now);
        dueAt = nextAfter(recurrence, progress, keepsLatest ? latest - 1 : now);
        return dueAt != first;
    }

    private boolean isRecent(long occurrence, long now) {
        long period = recurrence.next(occurrence, progress.anchor()) - occurrence;
        return now - occurrence <= Math.min(GRACE_MILLIS_MAX, period / 10);
    }

    /** Returns whether occurrences are being left out because the clock has passed their times before. */
    boolean isAheadOfClock(long now) {
        return progress.cursor().through() - now > CLOCK_TOLERANCE_MILLIS
                && dueAt - now > CLOCK_TOLERANCE_MILLIS
                && recurrence.next(now, progress.anchor()) < dueAt;
    }
}
