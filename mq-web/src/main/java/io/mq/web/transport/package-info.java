/**
 * Transfers HTTP bodies between sockets and memory. This layer ensures that no shared thread waits for a client and that
 * every byte is charged to the memory budget. The entry point is {@link io.mq.web.grizzly.ExchangeFilter} in the
 * launcher, and {@link io.mq.web.transport.ServletTransport} on a stock server.
 */
package io.mq.web.transport;
