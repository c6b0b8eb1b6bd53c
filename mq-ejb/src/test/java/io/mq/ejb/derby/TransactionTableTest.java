package io.mq.ejb.derby;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.LogPosition;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.message.PartitionId;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.TableDelta;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TransactionTableTest {
    private static final int LARGE_BYTES = 2 << 20;

    private final Map<String, TransactionRow> saved = new HashMap<>();

    private StateDelta prepare(int sequence, int bytes) {
        TransactionRow row = new TransactionRow(
                header(sequence),
                TransactionStatus.PREPARED,
                0,
                false,
                publishing("x".repeat(bytes), new PartitionId(1, 0)));
        saved.put(row.id(), row);
        return new StateDelta.Builder()
                .add(Transactions.ROWS, new TableDelta<>(Set.of(), Map.of(row.id(), row)))
                .at(LogPosition.of(1));
    }

    /** A start takes a checkpoint too, so a row that exhausts the heap there would prevent every start. */
    @Test
    void rowsGrowAndShrinkAndALargeOneIsSavedWithFewCopies(@TempDir Path directory) throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Random random = new Random(1);
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            for (int i = 0; i < 30; i++) {
                store.save(prepare(random.nextInt(6), random.nextInt(100_000) >> random.nextInt(6)));
            }
            StateDelta large = prepare(9, LARGE_BYTES);
            long before = threads.getCurrentThreadAllocatedBytes();

            store.save(large);

            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(6L * LARGE_BYTES);
            assertThat(store.load().rows(Transactions.ROWS)).isEqualTo(saved);
        }
    }
}
