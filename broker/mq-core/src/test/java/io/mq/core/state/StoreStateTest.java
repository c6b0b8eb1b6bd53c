package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.journal.Journal;
import io.mq.core.state.store.StoreState;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StoreStateTest {

    @Test
    void laterEpochFencesASnapshotAndKeepsTheHistory() throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.ofShard(0)) {
            Journal journal = fixture.data().journal();
            StoreState state = fixture.data().state().store();
            long former = journal.submit(new BeginStoreEpochCommand(7)).join();
            long current = journal.submit(new BeginStoreEpochCommand(8)).join();

            assertThat(journal.submit(new CommitSnapshotCommand(current, 1, 20)).join())
                    .isTrue();
            assertThat(journal.submit(new CommitSnapshotCommand(former, 1, 10)).join())
                    .isFalse();
            assertThat(state.lastSnapshot()).contains(new CommitSnapshotCommand(current, 1, 20));
            assertThat(state.historyId()).isEqualTo(7);
        }
    }
}
