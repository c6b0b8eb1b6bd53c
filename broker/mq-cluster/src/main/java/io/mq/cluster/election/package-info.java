/** Detects repeated Raft elections, and finds their likely cause. */
package io.mq.cluster.election;
