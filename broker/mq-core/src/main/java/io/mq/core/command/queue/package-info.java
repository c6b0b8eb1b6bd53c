/** The commands for the messages of queue groups, and for scheduled messages. */
package io.mq.core.command.queue;
