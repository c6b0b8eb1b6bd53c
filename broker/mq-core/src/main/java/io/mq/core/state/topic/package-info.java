/** The catalog of topics, and the placement of their partitions. */
package io.mq.core.state.topic;
