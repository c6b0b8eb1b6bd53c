/** An operator's cluster commands, and the view of the cluster that they work on. */
package io.mq.cluster.admin;
