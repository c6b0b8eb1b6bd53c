package io.mq.core.search;

/** Which messages a search comes to first. */
public enum Direction {
    NEWEST,
    OLDEST
}
