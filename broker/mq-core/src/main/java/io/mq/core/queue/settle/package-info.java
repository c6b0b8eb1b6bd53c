/** Lease tokens, settlements such as acks and nacks, and the copying of messages, for example to dead letters. */
package io.mq.core.queue.settle;
