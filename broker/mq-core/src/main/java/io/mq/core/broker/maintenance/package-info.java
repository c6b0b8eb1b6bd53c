/** The broker's periodic tasks, such as checkpoints, retention, scrubbing and producer expiry. */
package io.mq.core.broker.maintenance;
