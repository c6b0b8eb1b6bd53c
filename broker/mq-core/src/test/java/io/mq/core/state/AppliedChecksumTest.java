package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AppliedChecksumTest {

    private static final int COMMANDS = 400;

    private static void applyEntry(StateFixture replica, Command<?> command, int crc) {
        replica.applyAndDescribe(command);
        replica.state().entryApplied(replica.position().index(), crc);
    }

    private static StateFixture replica() throws IOException {
        StateFixture replica = StateFixture.create();
        applyEntry(replica, new RaiseLevelCommand(FeatureLevels.RELEASE_0_4), 0);
        return replica;
    }

    private static Map.Entry<Long, Long> latest(StateFixture replica) {
        return replica.state().checksum().samples().lastEntry();
    }

    @Test
    void restartFromACheckpointPreservesTheChecksum() {
        Seeds.forEach(20, random -> {
            long seed = random.nextLong();
            StateFixture steady = replica();
            CommandMix.of(seed, COMMANDS).forEach(command -> applyEntry(steady, command, 1));

            StateFixture restarted = replica();
            InMemoryCheckpointStore store = new InMemoryCheckpointStore();
            for (Command<?> command : CommandMix.of(seed, COMMANDS)) {
                applyEntry(restarted, StateFixture.journaled(command), 1);
                if (random.nextInt(20) == 0) {
                    restarted.checkpoint(store);
                    restarted = StateFixture.restore(
                            restarted.disk().afterPowerCut(Survival.NOTHING, random), store.load());
                }
            }

            assertThat(latest(restarted)).isNotNull().isEqualTo(latest(steady));
        });
    }

    @Test
    void differentEntryChangesAllLaterChecksums() throws IOException {
        StateFixture one = replica();
        StateFixture other = replica();
        applyEntry(one, new BarrierCommand(), 1);
        applyEntry(other, new BarrierCommand(), 2);

        for (int i = 0; i < 200; i++) {
            applyEntry(one, new BarrierCommand(), i);
            applyEntry(other, new BarrierCommand(), i);
        }

        assertThat(one.state().checksum().samples())
                .containsOnlyKeys(64L, 128L, 192L, 202L)
                .allSatisfy((index, checksum) -> assertThat(
                                other.state().checksum().samples().get(index))
                        .isNotNull()
                        .isNotEqualTo(checksum));
    }

    @Test
    void differentResultForTheSameEntryChangesTheChecksum() throws IOException {
        StateFixture one = replica();
        StateFixture other = replica();
        applyEntry(one, new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, StateFixture.NOW), 1);
        applyEntry(other, new CreateTopicCommand("t", 2, TopicConfig.DEFAULTS, 4096, StateFixture.NOW), 1);

        applyEntry(one, ShardDataFixture.append(new PartitionId(1, 1), "m"), 2);
        applyEntry(other, ShardDataFixture.append(new PartitionId(1, 1), "m"), 2);

        assertThat(latest(one)).isNotEqualTo(latest(other));
    }

    @Test
    void checksumIsDisabledAtOlderFeatureLevels() throws IOException {
        StateFixture replica = StateFixture.create();
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();

        applyEntry(replica, new RaiseLevelCommand(FeatureLevels.RELEASE_0_4 - 1), 1);
        replica.checkpoint(store);

        assertThat(replica.state().checksum().samples()).isEmpty();
        assertThat(store.load().row(AppliedChecksum.TABLE)).isEmpty();
    }
}
