/** Sending: producers, the headers that a send sets, and the callbacks of asynchronous sends. */
package io.mq.jms.internal.producer;
