/** Delivery to log groups on one node, beside another version. */
package io.mq.bench.delivery;
