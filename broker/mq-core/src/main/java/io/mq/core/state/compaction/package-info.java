/** How far the replicas may compact each partition, and which features exclude compaction. */
package io.mq.core.state.compaction;
