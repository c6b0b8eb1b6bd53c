/** A node's shards and their recovery, with the threads, limits and disk space that they share. */
package io.mq.core.broker.shard;
