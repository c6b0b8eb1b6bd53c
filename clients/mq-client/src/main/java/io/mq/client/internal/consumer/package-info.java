/** Manages a consumer's assignments, receive buffer, listener and offset commits. Not part of the public API. */
package io.mq.client.internal.consumer;
