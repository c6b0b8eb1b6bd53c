package io.mq.ejb.derby;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.ScheduleCommandMix;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.message.PartitionId;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.queue.Backlogs;
import io.mq.core.state.queue.PageKey;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PlaintextEraserTest {

    private static final String SECRET = "XyZZy-marker";

    @TempDir
    private Path directory;

    private static TransactionRow prepared(int sequence, TransactionParts parts) {
        return new TransactionRow(header(sequence), TransactionStatus.PREPARED, 0, false, parts);
    }

    private static <K, V> StateDelta change(StateTable<K, V> table, Set<K> removed, Map<K, V> put) {
        return new StateDelta.Builder()
                .add(table, new TableDelta<>(removed, put))
                .at(LogPosition.of(1));
    }

    private static StateDelta encryption(boolean areTextsEncrypted) {
        return change(
                TopicKeys.ENCRYPTION,
                Set.of(),
                Map.of(SingleRow.Key.ONLY, new TopicKeys.Encryption(1, areTextsEncrypted)));
    }

    private List<Path> filesWithSecret() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : DerbyDatabase.tree(directory, Comparator.naturalOrder())) {
            if (Files.isRegularFile(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                found.add(file);
            }
        }
        return found;
    }

    @Test
    void plainReasonsAndMetadataAreErasedOnceAllTextsAreEncrypted() throws IOException {
        PartitionId log = new PartitionId(1, 0);
        PageKey page = new PageKey("g", log, 0);
        GroupOffset plain = new GroupOffset("g", log, 1, SECRET.repeat(5000), Instant.EPOCH);
        GroupOffset encrypted = new GroupOffset("g", log, 1, "other", Instant.EPOCH);
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            store.save(encryption(false));
            store.save(change(GroupOffsets.OFFSETS, Set.of(), Map.of(plain.key(), plain)));
            store.save(change(
                    Backlogs.PAGES, Set.of(), Map.of(page, ByteBuffer.wrap(SECRET.getBytes(StandardCharsets.UTF_8)))));
            store.save(change(GroupOffsets.OFFSETS, Set.of(), Map.of(plain.key(), encrypted)));
            store.save(change(Backlogs.PAGES, Set.of(page), Map.of()));
            assertThat(filesWithSecret()).isNotEmpty();

            store.save(change(FeatureLevel.NUMBERS, Set.of(), Map.of(FeatureLevel.LEVEL, (long) FeatureLevels.NEWEST)));
            store.save(encryption(true));

            assertThat(filesWithSecret()).isEmpty();
        }
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            assertThat(store.load().rows(GroupOffsets.OFFSETS)).containsValue(encrypted);
        }
    }

    @Test
    void plaintextOfADeletedScheduleIsErasedWhenEncryptionIsEnabled() throws IOException {
        ScheduleKey key = new ScheduleKey(1, "s");
        Schedule schedule =
                ScheduleCommandMix.schedule(key, 0).withTemplate(RecordBatch.of(List.of(Records.record(SECRET))));
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            store.save(change(ScheduleState.DECLARED, Set.of(), Map.of(key, schedule)));
            store.save(change(ScheduleState.DECLARED, Set.of(key), Map.of()));
            assertThat(filesWithSecret()).isNotEmpty();

            store.save(encryption(false));

            assertThat(filesWithSecret()).isEmpty();
        }
    }

    @Test
    void noPlaintextRemainsOnceEncryptionIsEnabledAndTheLastPlainRowIsGone() throws IOException {
        PartitionId log = new PartitionId(1, 0);
        TransactionRow kept = prepared(2, TransactionParts.NONE);
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            store.save(change(
                    Transactions.ROWS,
                    Set.of(),
                    Map.of(
                            "t1",
                            prepared(1, publishing(SECRET, log)),
                            "t2",
                            prepared(2, publishing(SECRET.repeat(9000), log)))));
            store.save(change(Transactions.ROWS, Set.of("t1"), Map.of()));
        }
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            store.save(encryption(false));
            assertThat(filesWithSecret()).isNotEmpty();

            store.save(change(Transactions.ROWS, Set.of(), Map.of("t2", kept)));

            assertThat(filesWithSecret()).isEmpty();
        }
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            assertThat(store.load().rows(Transactions.ROWS)).isEqualTo(Map.of("t2", kept));
        }
    }
}
