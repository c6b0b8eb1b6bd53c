/**
 * What all parts of a queue share: access to the broker, the reading of records into backlogs, the memory limit, and
 * the reports of damage and stalls.
 */
package io.mq.core.queue.context;
