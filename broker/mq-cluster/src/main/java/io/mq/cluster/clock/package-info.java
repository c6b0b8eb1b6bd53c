/** Derives the cluster's time from the clocks of its nodes, so that one wrong clock does no harm. */
package io.mq.cluster.clock;
