/** Node discovery, failure detection and node-to-node requests, implemented with JGroups. */
package io.mq.cluster.jgroups;
