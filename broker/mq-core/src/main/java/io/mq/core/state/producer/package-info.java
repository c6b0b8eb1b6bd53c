/** Idempotent producers and their sequence numbers. */
package io.mq.core.state.producer;
