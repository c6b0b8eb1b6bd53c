package io.mq.core.broker.schedule;

/** The result of declaring a schedule. */
public record Declared(ScheduleDescription schedule, Outcome outcome) {

    public enum Outcome {
        CREATED,
        UPDATED,
        UNCHANGED
    }
}
