/** Thread pool helpers shared by the Ratis, JGroups and cluster maintenance code. */
package io.mq.cluster.thread;
