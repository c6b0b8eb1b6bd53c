/** Receiving: consumers, browsers, the listener thread of a session, and acknowledgement. */
package io.mq.jms.internal.consumer;
