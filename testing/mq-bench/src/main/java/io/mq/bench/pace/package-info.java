/** Timing for fixed-rate loads. */
package io.mq.bench.pace;
