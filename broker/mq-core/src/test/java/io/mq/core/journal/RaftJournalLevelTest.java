package io.mq.core.journal;

import static io.mq.core.journal.JournalContract.refusal;
import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.BarrierCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RaftJournalLevelTest {

    private static final RaftJournalConfig CONFIG = new RaftJournalConfig(32 << 20, 1 << 20, 64 << 20, 1);
    private static final Duration SOON = Duration.ofSeconds(30);

    private final RecordingStateMachine machine = new RecordingStateMachine();
    private SimulatedRaftLog.Member log;

    private RaftLog join(RaftLog.Replica replica) {
        log = new SimulatedRaftLog().join(replica, LogPosition.START);
        return log;
    }

    @Test
    void shardOfAnOlderReleaseRefusesCommandsWithARetryableError() throws IOException {
        try (RaftJournal journal =
                RaftJournal.open(CONFIG, LogPosition.START, machine, JournalListener.NONE, this::join, Thread::new)) {
            log.lead();
            machine.setFeatureLevel(FeatureLevels.OLDEST_WRITTEN - 1);
            assertThat(refusal(journal.submit(command("early"))).reason()).isEqualTo(Reason.NOT_LEADER);
            assertThat(refusal(journal.submit(new BarrierCommand())).reason()).isEqualTo(Reason.NOT_LEADER);

            machine.setFeatureLevel(FeatureLevels.OLDEST_WRITTEN);
            assertThat(journal.submit(command("late"))).succeedsWithin(SOON);
        }
    }
}
