package io.mq.cluster.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.cluster.loss.LostOffsets.Range;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LossReportStoreTest {

    private static final Path RAFT = Path.of("/raft");

    @Test
    void boundedReportSurvivesAFullDiskAndAPowerCut() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        disk.createDirectories(RAFT);
        LossReportStore store = LossReportStore.open(disk, RAFT);
        disk.setCapacity(0);

        store.addOwn(
                "0",
                ClusterIdentity.newPeerId("n1"),
                IntStream.range(0, 500).mapToObj(i -> new Range("t", i, 3, 7)).toList());

        assertThatIOException().isThrownBy(store::save);
        assertThat(store.all().get(0).problem())
                .contains("node 'n1'", "topic 't' partition 9 offsets 3 to 7, and 490 more partitions")
                .hasSizeLessThan(1_000);
        disk.setCapacity(1 << 20);
        store.save();
        SimulatedDisk restarted = disk.afterPowerCut(Survival.NOTHING, new Random(0));
        assertThat(LossReportStore.open(restarted, RAFT).all()).isEqualTo(store.all());
        assertThat(new String(restarted.content(RAFT.resolve("possible-loss-0.txt")), StandardCharsets.UTF_8))
                .hasLineCount(500);
    }
}
