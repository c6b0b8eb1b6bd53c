package io.mq.core.state.schedule;

import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;

/** A schedule as the catalog shard has it. */
public record StoredSchedule(Schedule declared, ScheduleProgress progress) {

    public ScheduleKey key() {
        return declared.key();
    }
}
