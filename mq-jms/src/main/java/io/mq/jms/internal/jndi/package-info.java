/** A read-only JNDI context, and the configuration of its connection factories from text. */
package io.mq.jms.internal.jndi;
