package io.mq.core.search;

import java.util.List;
import java.util.Optional;

/**
 * The result of one step through a topic's scheduled messages.
 *
 * @param scanned the number of messages that this step examined
 * @param remaining the number of messages that the current pass has yet to visit
 * @param unreadable the number of messages that this step skipped because they are damaged or malformed
 * @param cursor the cursor for the next step; empty after the last step
 */
public record SchedulePage<T>(
        List<T> matches, long scanned, long remaining, long unreadable, Optional<String> cursor) {}
