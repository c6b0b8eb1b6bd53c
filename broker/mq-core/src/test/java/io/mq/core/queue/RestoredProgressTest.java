package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.queue.RestoreQueueCommand.OffsetRange;
import io.mq.core.command.queue.RestoreQueueCommand.State;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.ProgressTransfer.FailedMessage;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestoredProgressTest extends QueueFixture {

    @BeforeEach
    void createGroup() {
        receive(1);
    }

    private int restore(long offset, State state, OffsetRange... finished) {
        FailedMessage failed = new FailedMessage(offset, state, 2, Optional.empty(), "timeout", Instant.EPOCH);
        return queues().operations()
                .progress(TOPIC, GROUP)
                .restore(0, List.of(failed), List.of(finished))
                .join();
    }

    @Test
    void parkedJobBlocksItsKeyAfterARestart() throws IOException {
        publish(record("a", "a1"), record("a", "a2"), record("b", "b1"), record("b", "b2"));

        assertThat(restore(0, State.PARKED, new OffsetRange(2, 3))).isEqualTo(2);
        fixture.restart();

        assertThat(texts(receive(10))).containsExactly("b2");
        assertThat(explain(1).state()).isEqualTo(DeliveryState.BLOCKED);
    }

    @Test
    void repeatedRequestDoesNotRunAnAckedJobAgain() {
        publish(record("retry"));
        restore(0, State.DELAYED);
        List<LeasedMessage> job = receive(1);
        assertThat(job).extracting(LeasedMessage::attempt).containsExactly(3);
        settle(job, Action.ACK);

        assertThat(restore(0, State.DELAYED)).isZero();

        assertThat(receive(1)).isEmpty();
    }

    @Test
    void jobThatWasDroppedWithoutAnAckReturns() {
        publish(record("job"));
        settle(receive(1), Action.RELEASE);
        queues().operations()
                .skip(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();

        assertThat(restore(0, State.PARKED)).isOne();

        assertThat(explain(0).state()).isEqualTo(DeliveryState.PARKED);
    }

    @Test
    void restoreIsRefusedUntilTheUpgradeHasFinished() throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        publish(record("job"));

        assertThatThrownBy(() -> restore(0, State.PARKED)).hasMessageContaining("needs feature level 11");
    }
}
