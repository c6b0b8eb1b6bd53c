/**
 * Reads stored records for consumers, fetches, queues and searches. {@link io.mq.core.read.LogReader} returns decrypted
 * batches or the reason why there are none, and {@link io.mq.core.read.BatchRecords} pairs their records with offsets.
 */
package io.mq.core.read;
