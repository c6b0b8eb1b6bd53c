/** A real broker for an application's tests. Start with {@link io.mq.embedded.EmbeddedBroker}. */
package io.mq.embedded;
