/** Delivers messages to message-driven beans. */
package io.mq.ra.inbound;
