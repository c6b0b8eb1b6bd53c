package io.mq.core.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.core.command.LogPosition;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RaftJournalStopTest {

    private static final RaftJournalConfig CONFIG = new RaftJournalConfig(1 << 20, 1 << 20, 64 << 20, 1);

    private RaftLog.Replica replica;

    private RaftLog join(RaftLog.Replica opened) {
        replica = opened;
        return new SimulatedRaftLog().join(opened, LogPosition.START);
    }

    @Test
    void snapshotThatArrivesDuringShutdownIsNotInstalled() throws IOException {
        try (RaftJournal journal = RaftJournal.open(
                CONFIG,
                LogPosition.START,
                new RecordingStateMachine(),
                JournalListener.NONE,
                this::join,
                Thread::new)) {
            journal.drain();

            assertThatIOException()
                    .isThrownBy(() -> replica.install(new LogPosition(1, 10), () -> {
                        throw new IOException("the store is closed");
                    }))
                    .withMessage("this node is stopping");
            assertThat(journal.isHealthy()).isTrue();
        }
    }
}
