/** Delivery to log groups on one node: beside another version, and with filters. */
package io.mq.bench.delivery;
