/** What a connection uses and owns in the broker: destinations, subscriptions and its client id. */
package io.mq.jms.internal.destination;
