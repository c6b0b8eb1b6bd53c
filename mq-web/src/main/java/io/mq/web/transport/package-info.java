/**
 * Moves HTTP bodies between sockets and memory below the servlet container, so that no thread waits for a client and every
 * byte is charged to the memory budget. {@link io.mq.web.transport.ExchangeFilter} is the entry point.
 */
package io.mq.web.transport;
