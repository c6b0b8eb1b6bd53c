/** Runs load generators in child processes, so that they have their own JIT state, heap and CPU priority. */
package io.mq.bench.process;
