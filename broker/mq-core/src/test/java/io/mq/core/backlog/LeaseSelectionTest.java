package io.mq.core.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Choice;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseSelectionTest {
    private final Backlog backlog = Backlog.beginning(new QueueId("g", new PartitionId(1, 0)), 0);

    /** Leases from a queue of three messages with the same key. */
    private List<Long> lease(long member, Choice... choices) {
        return lease(member, "w" + member, choices);
    }

    private List<Long> lease(long member, String consumer, Choice... choices) {
        Admission admission = new Admission(
                0,
                3,
                LongStream.range(0, 3)
                        .mapToObj(offset -> new Arrival(offset, 7, 1, 0, 0))
                        .toList());
        LeaseDemand demand =
                new LeaseDemand(new Lease(member, member, consumer, 1000), 10, 100, 0, true, true, List.of(choices));
        return backlog
                .lease(new LeaseCommand(backlog.id(), 0, RetryPolicy.DEFAULTS, admission, List.of(demand)))
                .get(0)
                .stream()
                .map(Granted::offset)
                .toList();
    }

    @Test
    void staleChoicesNeitherLeaseTwiceNorBreakKeyOrder() {
        Choice head = new Choice(0, Choice.NO_PREDECESSOR);
        assertThat(lease(1, head, head)).containsExactly(0L);

        assertThat(lease(2, head, new Choice(1, 0), new Choice(2, 1))).isEmpty();
        assertThat(lease(1, new Choice(2, 0), new Choice(9, 0))).isEmpty();
        assertThat(lease(1, new Choice(1, 0), new Choice(2, 1))).containsExactly(1L, 2L);
    }

    @Test
    void consumerContinuesItsKeyOnANewStream() {
        lease(1, "w", new Choice(0, Choice.NO_PREDECESSOR));

        assertThat(lease(2, "w", new Choice(1, 0))).containsExactly(1L);
    }
}
