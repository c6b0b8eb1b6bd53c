/** Measures the sides of a comparison in alternating rounds, and summarizes and judges the samples. */
package io.mq.bench.compare;
