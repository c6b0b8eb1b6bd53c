/** Configurable producer and consumer load on one server, using mq's Java client. */
package io.mq.bench.load;
