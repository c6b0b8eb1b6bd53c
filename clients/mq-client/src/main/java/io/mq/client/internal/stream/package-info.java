/**
 * Streams that reconnect automatically, and the Consume call that consumers and workers share. Not part of the
 * public API.
 */
package io.mq.client.internal.stream;
