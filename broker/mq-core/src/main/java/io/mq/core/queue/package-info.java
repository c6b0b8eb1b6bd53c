/**
 * Queue groups, which lease and settle individual messages. {@link io.mq.core.queue.Queues} is the entry point. From
 * the bottom up, the sub-packages are {@code context}, {@code settle}, {@code scan}, {@code lease},
 * {@code maintenance} and {@code admin}.
 */
package io.mq.core.queue;
