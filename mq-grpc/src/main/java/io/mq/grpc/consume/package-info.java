/** The streams that deliver messages to consumers and queue workers, and their group membership. */
package io.mq.grpc.consume;
