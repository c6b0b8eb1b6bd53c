/** Connections: their life cycle, client id and exception listener. */
package io.mq.jms.internal.connection;
