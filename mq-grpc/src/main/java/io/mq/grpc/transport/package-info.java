/** The Netty transport: listen addresses, event loops, TLS negotiation and connection limits. */
package io.mq.grpc.transport;
