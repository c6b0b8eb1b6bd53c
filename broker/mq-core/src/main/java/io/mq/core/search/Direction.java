package io.mq.core.search;

/** The order in which a search visits messages. */
public enum Direction {
    NEWEST,
    OLDEST
}
