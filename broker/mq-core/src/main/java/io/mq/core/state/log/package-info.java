/** The logs of a shard's partitions, with their tiered segments. */
package io.mq.core.state.log;
