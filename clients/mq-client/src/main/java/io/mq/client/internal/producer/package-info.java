/** Batches, sends and retries the messages of a producer. Not part of the public API. */
package io.mq.client.internal.producer;
