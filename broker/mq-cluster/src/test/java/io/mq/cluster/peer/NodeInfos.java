package io.mq.cluster.peer;

import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.command.FeatureLevels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Creates the {@link NodeInfo} of nodes that have no cluster yet. */
public final class NodeInfos {

    private NodeInfos() {}

    /** Returns the state of a node that has only shard 0. */
    public static NodeState state(ShardStatus shard, Duration worstFsync) {
        return new NodeState(
                "1",
                1,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Map.of("0", shard),
                Optional.of(worstFsync),
                true,
                true,
                false);
    }

    public static NodeInfo of(String nodeId) {
        return withLevels(nodeId, FeatureLevels.NEWEST, FeatureLevels.FIRST);
    }

    public static NodeInfo withLevels(String nodeId, int known, int reached) {
        return of(nodeId, false, 1, known, reached);
    }

    public static NodeInfo withShards(String nodeId, int shards) {
        return of(nodeId, false, shards, FeatureLevels.NEWEST, FeatureLevels.FIRST);
    }

    public static NodeInfo withReplicationFactor(String nodeId, int factor) {
        return of(nodeId, false, 1, FeatureLevels.NEWEST, FeatureLevels.FIRST, factor);
    }

    public static NodeInfo restored(String nodeId, int shards) {
        return of(nodeId, true, shards, FeatureLevels.NEWEST, FeatureLevels.FIRST);
    }

    private static NodeInfo of(String nodeId, boolean hasData, int shards, int knownLevel, int reachedLevel) {
        return of(nodeId, hasData, shards, knownLevel, reachedLevel, 0);
    }

    private static NodeInfo of(
            String nodeId, boolean hasData, int shards, int knownLevel, int reachedLevel, int replicationFactor) {
        return new NodeInfo(
                new NodeAddresses(nodeId, "grpc", "http"),
                nodeId + ".1",
                Optional.empty(),
                nodeId + ":7800",
                "raft",
                hasData,
                false,
                true,
                shards,
                knownLevel,
                reachedLevel,
                Set.of(),
                Optional.empty(),
                replicationFactor,
                false);
    }
}
