/** Runs background tasks, isolates the failures of their items, and reports the tasks that make no progress. */
package io.mq.core.task;
