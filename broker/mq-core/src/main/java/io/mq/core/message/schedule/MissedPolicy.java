package io.mq.core.message.schedule;

/** How many of the occurrences that a schedule has missed are published afterwards. */
public enum MissedPolicy {
    /** The latest one. */
    ONE,
    NONE
}
