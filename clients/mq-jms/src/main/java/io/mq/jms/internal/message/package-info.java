/** The message types, and their conversion to and from the payload, key and headers that the broker stores. */
package io.mq.jms.internal.message;
