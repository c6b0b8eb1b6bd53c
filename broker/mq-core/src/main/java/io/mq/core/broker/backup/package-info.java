/** Runs snapshots on a serving node: the schedule, the jobs, and the consistent cut across shards. */
package io.mq.core.broker.backup;
