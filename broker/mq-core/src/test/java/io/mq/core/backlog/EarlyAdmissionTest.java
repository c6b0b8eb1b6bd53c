package io.mq.core.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EarlyAdmissionTest {
    private static final QueueId QUEUE = new QueueId("g", new PartitionId(1, 0));

    private final Backlog backlog = Backlog.beginning(QUEUE, 10);

    private boolean admitEarly(List<Long> predecessors, long... offsets) {
        return backlog.admitEarly(new AdmitEarlyCommand(
                QUEUE,
                0,
                10,
                predecessors,
                LongStream.of(offsets)
                        .mapToObj(offset -> new Arrival(offset, 0, 1, 0, 0))
                        .toList()));
    }

    @Test
    void committedOffsetStaysAtTheFirstUnreadMessage() {
        admitEarly(List.of(), 5000);

        assertThat(backlog.firstUnsettled()).isEqualTo(10);
    }

    @Test
    void admissionThatASeekHasOvertakenIsIgnored() {
        admitEarly(List.of(), 50);

        backlog.seek(20);
        assertThat(admitEarly(List.of(50L), 60)).isFalse();
        backlog.seek(0);
        assertThat(admitEarly(List.of(), 60)).isFalse();
    }

    @Test
    void purgeCountsEachMessageOnce() {
        admitEarly(List.of(), 4095, 4096, 9000);

        assertThat(backlog.purge().skip(5000)).isEqualTo(4990);
        assertThat(backlog.total(DeliveryState.SKIPPED)).isEqualTo(5000);
        assertThat(backlog.countRead()).isEqualTo(5001);
    }

    @Test
    void unreadableRangeLeavesOutTheMessagesThatWereAdmittedEarly() {
        admitEarly(List.of(), 50, 100);

        backlog.lease(new LeaseCommand(
                QUEUE,
                0,
                RetryPolicy.DEFAULTS,
                new Admission(10, 100, List.of(Arrival.unreadable(10, 100, 0))),
                List.of()));

        assertThat(backlog.countMessages(Status.PARKED)).isEqualTo(89);
        assertThat(backlog.count(Status.READY)).isEqualTo(2);
        assertThat(backlog.next()).isEqualTo(101);
        assertThat(backlog.summary(0, RetryPolicy.DEFAULTS).early().open()).isZero();
    }
}
