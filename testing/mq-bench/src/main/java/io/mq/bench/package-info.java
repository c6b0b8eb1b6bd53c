/**
 * Benchmarks. A benchmark that compares a system with a baseline measures the two alternately, in one run on the same
 * machine.
 */
package io.mq.bench;
