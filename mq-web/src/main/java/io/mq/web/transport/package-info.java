/**
 * Transfers HTTP bodies between sockets and memory, in a layer below the servlet container. This layer ensures that no
 * thread waits for a client and that every byte is charged to the memory budget.
 * {@link io.mq.web.transport.ExchangeFilter} is the entry point.
 */
package io.mq.web.transport;
