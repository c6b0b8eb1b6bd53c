/** The counters, listeners and corruption reports behind the broker's metrics and health checks. */
package io.mq.core.broker.metrics;
