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
 * @param delivery the node's delivery statistics; empty if its version is too old to send them
 * @param resources the uptime and memory; likewise empty for an old version
 * @param problems descriptions of the node's problems, for the operator
 * @param shards the status of each of the node's replicas, by shard name
 * @param worstFsync the node's longest recent fsync; empty for an old version
 * @param isKeepingUp whether the node's replicas run and do not lag; true for an old version
 * @param reachesAll whether all members of its view respond to the node; true for an old version
 * @param isDiskFull whether the node lacks the space for new messages; false for an old version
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
                if (resources.isPresent()) {
                    resources.get().writeTo(out);
                    out.writeLong(worstFsync.orElseThrow().toNanos());
                    out.writeBoolean(isKeepingUp);
                    out.writeBoolean(reachesAll);
                    out.writeBoolean(isDiskFull);
                }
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
        Optional<Delivery> delivery =
                in.available() == 0 ? Optional.empty() : Optional.of(new Delivery(in.readInt(), in.readLong()));
        Optional<NodeResources> resources =
                in.available() == 0 ? Optional.empty() : Optional.of(NodeResources.read(in));
        Optional<Duration> worstFsync =
                in.available() == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(in.readLong()));
        boolean isKeepingUp = in.available() == 0 || in.readBoolean();
        boolean reachesAll = in.available() == 0 || in.readBoolean();
        boolean isDiskFull = in.available() > 0 && in.readBoolean();
        return new NodeState(
                version,
                usableDiskBytes,
                delivery,
                resources,
                problems,
                shards,
                worstFsync,
                isKeepingUp,
                reachesAll,
                isDiskFull);
    }
}
