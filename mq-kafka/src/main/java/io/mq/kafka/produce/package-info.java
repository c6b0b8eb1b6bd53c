/** Serves the requests that change a partition's log: Produce, InitProducerId and DeleteRecords. */
package io.mq.kafka.produce;
