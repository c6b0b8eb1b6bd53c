/**
 * The Java client for mq. Start with {@link io.mq.client.MqClient}, which creates producers, consumers, queue workers
 * and the admin client.
 *
 * <p>Each client runs its network I/O and timers on one event loop thread, so internal classes that are confined to the
 * event loop need no locks. Application callbacks and listeners run on other threads and may block.
 */
package io.mq.client;
