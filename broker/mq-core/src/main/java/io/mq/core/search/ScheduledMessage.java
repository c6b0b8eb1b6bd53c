package io.mq.core.search;

import io.mq.core.message.ScheduleId;
import java.time.Instant;

/** A message that waits in a side log until it is due. */
public record ScheduledMessage(Instant dueAt, Findings.Hit stored) {

    public String scheduleId() {
        return ScheduleId.of(stored.place());
    }

    public int partition() {
        return stored.place().log().main().partition();
    }
}
