package io.mq.core.state;

import static io.mq.core.state.StateFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.AppendCommand.Appended;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.producer.KafkaSequences;
import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests Kafka's rules for idempotent producers. */
class KafkaProducerTest {

    private static final long ID = 42;

    private StateFixture fixture;
    private Topic topic;

    @BeforeEach
    void createTopic() throws IOException {
        createTopicAt(FeatureLevels.RELEASE_0_5);
    }

    private void createTopicAt(int level) throws IOException {
        fixture = StateFixture.create();
        fixture.apply(new RaiseLevelCommand(level));
        topic = fixture.applyAndReveal(new CreateTopicCommand("t", 2, TopicConfig.DEFAULTS, 4096, NOW))
                .topic();
    }

    private AppendCommand batch(int partition, int epoch, int sequence, int count) {
        RecordBatch batch = RecordBatch.of(Collections.nCopies(count, Records.record("x")));
        batch.stampProducer(ID, KafkaSequences.mark(epoch), sequence);
        batch.stampAppendTime(NOW.toEpochMilli());
        return new AppendCommand(topic.partition(partition), batch);
    }

    private Appended append(int epoch, int sequence, int count) {
        return fixture.applyAndReveal(batch(0, epoch, sequence, count));
    }

    private Reason refusal(Command<?> command) {
        return catchThrowableOfType(BrokerException.class, () -> fixture.apply(command))
                .reason();
    }

    @Test
    void unknownProducerStartsAnywhereAndThenMustStayInOrder() {
        assertThat(append(0, 70, 2)).isEqualTo(new Appended(0, false));
        assertThat(refusal(batch(0, 0, 73, 1))).isEqualTo(Reason.SEQUENCE_GAP);
        assertThat(append(0, 72, 1)).isEqualTo(new Appended(2, false));
    }

    @Test
    void retryGetsItsOriginalOffsetAfterARestart() throws IOException {
        for (int i = 0; i < 40; i++) {
            append(3, i, 1);
        }
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        fixture.checkpoint(store);
        fixture.close();
        fixture = StateFixture.restore(fixture.disk(), store.load());

        assertThat(append(3, 25, 1)).isEqualTo(new Appended(25, true));
        assertThat(refusal(batch(0, 3, 24, 1))).isEqualTo(Reason.SEQUENCE_GAP);
        assertThat(refusal(batch(0, 2, 40, 1))).isEqualTo(Reason.PRODUCER_FENCED);
    }

    @Test
    void newEpochStartsAtZeroAndFencesTheOldOneOnlyInItsPartition() {
        append(0, 0, 1);
        fixture.applyAndReveal(batch(1, 0, 0, 1));
        assertThat(refusal(batch(0, 1, 1, 1))).isEqualTo(Reason.SEQUENCE_GAP);

        assertThat(append(1, 0, 1)).isEqualTo(new Appended(1, false));
        assertThat(refusal(batch(0, 0, 1, 1))).isEqualTo(Reason.PRODUCER_FENCED);
        assertThat(fixture.applyAndReveal(batch(1, 0, 1, 1))).isEqualTo(new Appended(1, false));
    }

    @Test
    void sequenceNumbersWrapAtTheLargestPositiveInteger() {
        append(0, Integer.MAX_VALUE - 1, 3);
        assertThat(append(0, 1, 1)).isEqualTo(new Appended(3, false));
    }

    @Test
    void anIdBelongsToOneKindOfProducer() throws IOException {
        append(0, 0, 1);
        assertThat(refusal(new OpenProducerCommand(ID, topic.id(), NOW))).isEqualTo(Reason.PRODUCER_FENCED);

        createTopic();
        fixture.apply(new OpenProducerCommand(ID, topic.id(), NOW));
        assertThat(refusal(batch(0, 0, 0, 1))).isEqualTo(Reason.PRODUCER_FENCED);
    }

    /** A journal of an older release must replay to the same state. */
    @Test
    void earlierFeatureLevelsStillRefuseSuchAnEpoch() throws IOException {
        createTopicAt(FeatureLevels.RELEASE_0_4);
        assertThat(refusal(batch(0, 0, 0, 1))).isEqualTo(Reason.PRODUCER_NOT_FOUND);
    }
}
