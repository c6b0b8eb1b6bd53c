package io.mq.core.search;

/** Whether a search starts with the newest or the oldest messages. */
public enum Direction {
    NEWEST,
    OLDEST
}
