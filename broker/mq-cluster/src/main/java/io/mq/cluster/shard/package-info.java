/** The components of one shard on this node, and the transfer of snapshots, segments and checksums between its replicas. */
package io.mq.cluster.shard;
