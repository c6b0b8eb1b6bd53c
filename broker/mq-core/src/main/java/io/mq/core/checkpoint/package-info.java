/**
 * Checkpoints and snapshots. A checkpoint persists a shard's state, so that the journal can be truncated and restarts
 * stay fast. A snapshot copies a checkpoint to another node.
 */
package io.mq.core.checkpoint;
