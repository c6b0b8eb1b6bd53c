package io.mq.core.cluster;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A node's uptime and the state of its memory budget. */
public record NodeResources(Duration uptime, List<ShareUsage> memory) {

    /** One share of the budget. It describes itself, because nodes of different versions may have different shares. */
    public record ShareUsage(
            String name, String content, boolean isOnHeap, long limitBytes, long usedBytes, long refusals) {

        public static ShareUsage of(MemoryAccount account) {
            Share share = account.share();
            return new ShareUsage(
                    share.label(),
                    share.content(),
                    share.isOnHeap(),
                    account.limit(),
                    account.used(),
                    account.refusals());
        }
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeLong(uptime.toMillis());
        out.writeInt(memory.size());
        for (ShareUsage share : memory) {
            out.writeUTF(share.name);
            out.writeUTF(share.content);
            out.writeBoolean(share.isOnHeap);
            out.writeLong(share.limitBytes);
            out.writeLong(share.usedBytes);
            out.writeLong(share.refusals);
        }
    }

    public static NodeResources read(DataInput in) throws IOException {
        Duration uptime = Duration.ofMillis(in.readLong());
        List<ShareUsage> memory = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            memory.add(new ShareUsage(
                    in.readUTF(), in.readUTF(), in.readBoolean(), in.readLong(), in.readLong(), in.readLong()));
        }
        return new NodeResources(uptime, memory);
    }
}
