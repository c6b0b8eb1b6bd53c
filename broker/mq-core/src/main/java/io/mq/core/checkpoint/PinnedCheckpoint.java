package io.mq.core.checkpoint;

import io.mq.core.state.table.StateImage;

/**
 * A checkpoint that is open for a backup. Its segments are retained until {@code files} is closed, but journal files
 * may still be deleted.
 */
public record PinnedCheckpoint(StateImage state, OutgoingSnapshot files) {}
