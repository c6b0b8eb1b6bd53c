/** Applies encryption at rest to shards: encrypts new batches and old segments, and rewraps topic keys. */
package io.mq.core.broker.encryption;
