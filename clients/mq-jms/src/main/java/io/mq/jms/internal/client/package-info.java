/** The layer over mq's Java client: options, the clients that connections share, and the mapping of errors. */
package io.mq.jms.internal.client;
