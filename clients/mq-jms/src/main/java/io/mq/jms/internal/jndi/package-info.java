/** A read-only JNDI context, and the URLs of its connection factories. */
package io.mq.jms.internal.jndi;
