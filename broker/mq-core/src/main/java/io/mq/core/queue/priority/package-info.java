/** The search for urgent messages in the part of a log that a queue has not read yet. */
package io.mq.core.queue.priority;
