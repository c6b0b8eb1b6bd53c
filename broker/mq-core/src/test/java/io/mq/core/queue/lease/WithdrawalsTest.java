package io.mq.core.queue.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WithdrawalsTest {
    private static final QueueId DAMAGED = new QueueId("g", new PartitionId(1, 0));
    private static final QueueId OTHER = new QueueId("g", new PartitionId(1, 1));

    private final Withdrawals withdrawals = new Withdrawals(true);

    private static List<LeasedBatch.Share> shareOf(QueueId queue) {
        return List.of(new LeasedBatch.Share(queue, 1, List.of()));
    }

    private void assertRetryableFailure() {
        assertThatThrownBy(withdrawals.whenApplied(shareOf(DAMAGED)).orElseThrow()::join)
                .matches(failure -> Failures.hasReason(Failures.cause(failure), Reason.NOT_LEADER));
    }

    @Test
    void stuckShardFailsOnlyItsOwnBatches() {
        withdrawals.add(DAMAGED, new CompletableFuture<Void>());

        assertThat(withdrawals.whenApplied(shareOf(OTHER))).isEmpty();
        assertRetryableFailure();
    }

    @Test
    void failureOutlastsLaterCommands() {
        withdrawals.add(DAMAGED, CompletableFuture.failedFuture(new IOException("no space")));
        withdrawals.add(DAMAGED, CompletableFuture.completedFuture(null));

        assertRetryableFailure();
    }
}
