/** Finds and reports committed entries that a shard has lost. */
package io.mq.cluster.loss;
