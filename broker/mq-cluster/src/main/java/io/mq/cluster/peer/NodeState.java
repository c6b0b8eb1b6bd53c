package io.mq.cluster.peer;

import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.cluster.ClusterDescription.Delivery;
import io.mq.core.cluster.NodeResources;
import io.mq.core.message.ModifiedUtf8;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's current state, sent in response to {@link NodeRequest.AskState}.
 *
 * @param version the node's mq version
 * @param usableDiskBytes the disk space that is still available
 * @param delivery the node's delivery statistics; empty while the node is starting, like the next two optional values
 * @param resources the uptime and memory
 * @param problems descriptions of the node's problems, for the operator
 * @param shards the status of each of the node's replicas, by shard name
 * @param worstFsync the node's longest recent fsync
 * @param isKeepingUp whether the node's replicas run and do not lag
 * @param reachesAll whether all members of its view respond to the node
 * @param isDiskFull whether the node lacks the space for new messages
 */
public record NodeState(
        String version,
        long usableDiskBytes,
        Optional<Delivery> delivery,
        Optional<NodeResources> resources,
        List<String> problems,
        Map<String, ShardStatus> shards,
        Optional<Duration> worstFsync,
        boolean isKeepingUp,
        boolean reachesAll,
        boolean isDiskFull) {

    /** Returns the state of a node whose broker does not serve yet. */
    public static NodeState starting(List<String> problems, Map<String, ShardStatus> shards) {
        return new NodeState(
                "", 0, Optional.empty(), Optional.empty(), problems, shards, Optional.empty(), true, true, false);
    }

    public Optional<ShardStatus> shard(String name) {
        return Optional.ofNullable(shards.get(name));
    }

    public byte[] encoded() {
        return NodeRequest.bytes(out -> {
            out.writeUTF(version);
            out.writeLong(usableDiskBytes);
            out.writeInt(problems.size());
            for (String problem : problems) {
                out.writeUTF(problem.substring(0, Math.min(problem.length(), ModifiedUtf8.SAFE_CHARS_MAX)));
            }
            out.writeInt(shards.size());
            for (Map.Entry<String, ShardStatus> shard : shards.entrySet()) {
                out.writeUTF(shard.getKey());
                shard.getValue().encode(out);
            }
            if (delivery.isPresent()) {
                out.writeInt(delivery.get().subscriptions());
                out.writeLong(delivery.get().messagesPerSecond());
                resources.orElseThrow().writeTo(out);
                out.writeLong(worstFsync.orElseThrow().toNanos());
                out.writeBoolean(isKeepingUp);
                out.writeBoolean(reachesAll);
                out.writeBoolean(isDiskFull);
            }
        });
    }

    public static NodeState decode(byte[] bytes) throws IOException {
        DataInputStream in = NodeRequest.input(bytes);
        String version = in.readUTF();
        long usableDiskBytes = in.readLong();
        List<String> problems = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            problems.add(in.readUTF());
        }
        Map<String, ShardStatus> shards = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            shards.put(in.readUTF(), ShardStatus.decode(in));
        }
        if (in.available() == 0) {
            return starting(problems, shards);
        }
        return new NodeState(
                version,
                usableDiskBytes,
                Optional.of(new Delivery(in.readInt(), in.readLong())),
                Optional.of(NodeResources.read(in)),
                problems,
                shards,
                Optional.of(Duration.ofNanos(in.readLong())),
                in.readBoolean(),
                in.readBoolean(),
                in.readBoolean());
    }
}
