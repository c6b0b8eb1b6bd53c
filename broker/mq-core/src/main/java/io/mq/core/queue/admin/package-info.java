/** An operator's view of a queue: statistics, and listing, explaining, redriving and discarding messages. */
package io.mq.core.queue.admin;
