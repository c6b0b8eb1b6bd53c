/** Predicts the effects of deletions, seeks and changed settings from the broker's state. */
package io.mq.core.broker.plan;
