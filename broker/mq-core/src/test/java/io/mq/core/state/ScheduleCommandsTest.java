package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.ScheduleCommandMix;
import io.mq.core.command.schedule.AppendOccurrencesCommand;
import io.mq.core.command.schedule.ControlScheduleCommand;
import io.mq.core.command.schedule.ControlScheduleCommand.Control;
import io.mq.core.command.schedule.PutScheduleCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand.Trigger;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.schedule.ScheduleProgress;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The conditions that make the commands of a deposed leader harmless. */
class ScheduleCommandsTest {

    private static final ScheduleKey KEY = new ScheduleKey(1, "s");
    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private StateFixture fixture;

    @BeforeEach
    void declare() throws IOException {
        fixture = StateFixture.create();
        fixture.apply(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, StateFixture.NOW));
        fixture.apply(new PutScheduleCommand(10, ScheduleCommandMix.schedule(KEY, 0)));
    }

    private ScheduleProgress progress() {
        return fixture.state().schedules().find(KEY).orElseThrow().progress();
    }

    private int trigger(long revision, long dueAt) {
        return fixture.apply(new TriggerSchedulesCommand(100, List.of(new Trigger(KEY, revision, dueAt, 0))));
    }

    private boolean append(long after, long through) {
        return fixture.applyAndReveal(
                new AppendOccurrencesCommand(PARTITION, after, through, ScheduleCommandMix.batch()));
    }

    private void restart() throws IOException {
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        fixture.checkpoint(store);
        fixture.close();
        fixture = StateFixture.restore(fixture.disk(), store.load());
    }

    @Test
    void triggerNeedsTheCurrentRevisionAndANewDueTime() throws IOException {
        long first = progress().revision();
        assertThat(trigger(first, 20)).isOne();
        restart();

        assertThat(trigger(first, 30)).isZero();
        assertThat(trigger(progress().revision(), 20)).isZero();
        assertThat(progress().last()).contains(new ScheduleProgress.Occurrence(101, 20, 0));
    }

    @Test
    void sequenceNumberOfADeletedScheduleIsNotReused() throws IOException {
        trigger(progress().revision(), 20);
        fixture.apply(new ControlScheduleCommand(KEY, Control.DELETE, 21));
        restart();
        fixture.apply(new PutScheduleCommand(22, ScheduleCommandMix.schedule(KEY, 0)));

        assertThat(progress().revision()).isGreaterThan(101);
    }

    @Test
    void appendMustContinueWhereThePartitionStands() throws IOException {
        assertThat(append(0, 5)).isTrue();
        restart();

        assertThat(append(0, 7)).as("a repeat").isFalse();
        assertThat(append(7, 9)).as("after a lost batch").isFalse();
        assertThat(append(5, 9)).isTrue();
        assertThat(fixture.state().logs().find(PARTITION).orElseThrow().state().end())
                .isEqualTo(2);
    }
}
