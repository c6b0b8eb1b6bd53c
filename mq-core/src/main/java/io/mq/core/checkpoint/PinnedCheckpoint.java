package io.mq.core.checkpoint;

import io.mq.core.state.StateImage;

/** A checkpoint that is open for a backup. Until {@code files} is closed, it retains segments, but not the journal. */
public record PinnedCheckpoint(StateImage state, OutgoingSnapshot files) {}
