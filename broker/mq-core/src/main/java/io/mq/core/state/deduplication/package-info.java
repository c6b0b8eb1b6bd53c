/** The deduplication ids that a shard remembers. */
package io.mq.core.state.deduplication;
