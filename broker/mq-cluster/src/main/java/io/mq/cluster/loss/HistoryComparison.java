package io.mq.cluster.loss;

import io.mq.cluster.peer.NodeRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The response to {@link NodeRequest.CompareHistories}.
 *
 * @param conflicts the shards whose histories conflict, each with the nodes that the responder knows as its voters
 * @param reports all reports that the responder knows
 */
public record HistoryComparison(Map<String, List<String>> conflicts, List<LossReport> reports) {

    byte[] encoded() {
        return NodeRequest.bytes(out -> {
            out.writeInt(conflicts.size());
            for (Map.Entry<String, List<String>> shard : conflicts.entrySet()) {
                out.writeUTF(shard.getKey());
                out.writeInt(shard.getValue().size());
                for (String voter : shard.getValue()) {
                    out.writeUTF(voter);
                }
            }
            LossReport.write(reports, out);
        });
    }

    static HistoryComparison decode(byte[] bytes) throws IOException {
        DataInputStream in = NodeRequest.input(bytes);
        Map<String, List<String>> conflicts = new TreeMap<>();
        for (int shards = in.readInt(); shards > 0; shards--) {
            List<String> voters = new ArrayList<>();
            conflicts.put(in.readUTF(), voters);
            for (int left = in.readInt(); left > 0; left--) {
                voters.add(in.readUTF());
            }
        }
        return new HistoryComparison(conflicts, LossReport.read(in));
    }
}
