/** The backlogs of queue groups, and the indexes of delayed messages. */
package io.mq.core.state.queue;
