/** The durable state of a shard, and the deterministic state machine that applies commands to it. */
package io.mq.core.state;
