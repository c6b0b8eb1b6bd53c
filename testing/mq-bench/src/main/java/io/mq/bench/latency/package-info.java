/** Measures publish-to-delivery latency at a fixed message rate. */
package io.mq.bench.latency;
