package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeInfos;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.rollback.RollbackDetector;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkExchangeTest {

    @Test
    void returningNodeIsShownItsMarkAtOnceEvenIfAllLogsAreClosed(@TempDir Path directory) throws IOException {
        List<String> asked = new ArrayList<>();
        Peers peers = new LeaderCoordinatorTest.NoPeers() {
            @Override
            public CompletableFuture<byte[]> ask(String nodeId, byte[] request, Duration timeout) {
                asked.add(nodeId);
                return CompletableFuture.completedFuture(new byte[0]);
            }
        };
        NodeInfo self = NodeInfos.of("n1");
        List<NodeInfo> all = List.of(self, NodeInfos.of("n2"), NodeInfos.of("n3"));
        MarkExchange marks = new MarkExchange(
                RollbackDetector.open(new NioDisk(), directory, self.peerId(), 1, InstantSource.system()),
                peers,
                () -> 0);

        marks.step(self, all, Map.of());
        marks.step(self, all.subList(0, 2), Map.of());
        marks.step(self, all, Map.of());
        marks.close();

        assertThat(asked).containsExactly("n2", "n3", "n3");
    }
}
