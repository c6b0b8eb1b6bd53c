/** Connections that the application server pools and enlists in transactions. */
package io.mq.ra.outbound;
