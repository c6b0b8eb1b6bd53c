/** Repairs damaged local segments from other replicas, tiered storage and snapshots. */
package io.mq.core.broker.repair;
