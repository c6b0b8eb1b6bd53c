/** Detects that a node's data directory has gone back in time, from what the other nodes remember of it. */
package io.mq.cluster.rollback;
