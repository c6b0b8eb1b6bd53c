package io.mq.cluster.loss;

import io.mq.cluster.loss.LostOffsets.Range;
import io.mq.cluster.peer.ClusterIdentity;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * States that one replica has committed entries that its shard lacks.
 *
 * @param peerId the replica that has the entries
 * @param offsets describes the affected messages
 */
record LossReport(String shard, String peerId, String offsets) {

    /** Keeps a health report readable. */
    private static final int RANGES_SHOWN_MAX = 10;

    static LossReport of(String shard, String peerId, List<Range> ranges) {
        String offsets =
                ranges.stream().limit(RANGES_SHOWN_MAX).map(Range::toString).collect(Collectors.joining(", "));
        if (ranges.isEmpty()) {
            offsets = "no messages in partitions, but perhaps scheduled messages, settings or group offsets";
        } else if (ranges.size() > RANGES_SHOWN_MAX) {
            offsets += ", and %d more partitions, which its file raft/%s lists"
                    .formatted(ranges.size() - RANGES_SHOWN_MAX, rangesFile(shard));
        }
        return new LossReport(shard, peerId, offsets);
    }

    static String rangesFile(String shard) {
        return "possible-loss-%s.txt".formatted(shard);
    }

    String problem() {
        return "possible loss of acknowledged data in shard %s: node '%s' has committed entries that the majority lacks, probably because another node's data was rolled back. Affected: %s. Keep that node's data directory, export the messages, and only then rejoin or remove the node, which ends this report; see docs/how-to/recover-lost-messages.md"
                .formatted(shard, ClusterIdentity.nodeOf(peerId), offsets);
    }

    static void write(List<LossReport> reports, DataOutput out) throws IOException {
        out.writeInt(reports.size());
        for (LossReport report : reports) {
            out.writeUTF(report.shard);
            out.writeUTF(report.peerId);
            out.writeUTF(report.offsets);
        }
    }

    static List<LossReport> read(DataInput in) throws IOException {
        List<LossReport> reports = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            reports.add(new LossReport(in.readUTF(), in.readUTF(), in.readUTF()));
        }
        return reports;
    }
}
