package io.mq.core.checkpoint;

/** Consecutive offsets that the sender of a Raft snapshot cannot read. */
public record DamagedOffsets(long from, long toExclusive) {}
