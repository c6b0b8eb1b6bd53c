/** Starts child JVMs, measures processes, and cleans up processes and directories. */
package io.mq.bench.process;
