/** Serves the requests that read a partition's log: Fetch and ListOffsets. */
package io.mq.kafka.fetch;
