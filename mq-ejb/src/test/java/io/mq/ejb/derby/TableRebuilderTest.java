package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.TableDelta;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TableRebuilderTest {

    @TempDir
    Path temporary;

    @Test
    void spaceOfDeletedRowsIsFreedAndTheOtherRowsStay() throws IOException {
        Path directory = temporary.resolve("checkpoint");
        Map<GroupOffset.Key, GroupOffset> kept = offsets("kept", 10);
        Map<GroupOffset.Key, GroupOffset> abandoned = offsets("abandoned".repeat(20), TableRebuilder.REVIEW_ROWS);

        try (CheckpointStore store = new TemplateCheckpointStore(directory)) {
            store.save(delta(1, Set.of(), kept));
            long bytesMax = tableBytes(directory) + (256 << 10);
            store.save(delta(2, Set.of(), abandoned));
            assertThat(tableBytes(directory)).isGreaterThan(bytesMax);

            store.save(delta(3, abandoned.keySet(), Map.of()));

            await().atMost(Duration.ofMinutes(1)).until(() -> tableBytes(directory) < bytesMax);
        }
        assertThat(DerbyInspection.read(directory)).contains(new LogPosition(1, 3));
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            assertThat(store.load().rows(GroupOffsets.OFFSETS)).isEqualTo(kept);
        }
    }

    /** Returns a delta that makes the store rebuild its offsets. */
    static StateDelta causingRebuild(long index) {
        return delta(index, offsets("absent", TableRebuilder.REVIEW_ROWS).keySet(), Map.of());
    }

    private static Map<GroupOffset.Key, GroupOffset> offsets(String group, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new GroupOffset(group, new PartitionId(1, partition), 1, "", Instant.EPOCH))
                .collect(Collectors.toMap(GroupOffset::key, offset -> offset));
    }

    private static StateDelta delta(long index, Set<GroupOffset.Key> removed, Map<GroupOffset.Key, GroupOffset> put) {
        return new StateDelta.Builder()
                .nextTopicId(2)
                .add(GroupOffsets.OFFSETS, new TableDelta<>(removed, put))
                .at(new LogPosition(1, index));
    }

    private static long tableBytes(Path directory) {
        return Stream.of(directory.resolve("derby/seg0").toFile().listFiles())
                .mapToLong(File::length)
                .sum();
    }
}
