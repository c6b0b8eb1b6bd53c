/**
 * Benchmarks. Comparative benchmarks alternate between the subject and a baseline within one run on the same machine.
 */
package io.mq.bench;
