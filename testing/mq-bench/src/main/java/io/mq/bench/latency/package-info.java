/** Measures publish-to-delivery latency, and the server's allocation, at a fixed message rate. */
package io.mq.bench.latency;
