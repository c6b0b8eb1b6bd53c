package io.mq.core.queue.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DamagedRecordsTest {

    private static final PartitionId LOG = new PartitionId(1, 0);

    private final AtomicLong nanos = new AtomicLong();
    private final DamagedRecords damaged = new DamagedRecords(nanos::incrementAndGet);

    private boolean failsAndIsConfirmed(long offset) {
        Place place = new Place(LOG, offset);
        damaged.add(place, offset + 1, 0, BrokerException.of(Reason.CORRUPT_DATA, "damaged"), 0);
        return damaged.tryConfirm(place);
    }

    @Test
    void everyLossIsConfirmedAlthoughTheRangesDoNotAllFit() {
        List<Long> unconfirmed =
                new ArrayList<>(LongStream.range(0, 2500).boxed().toList());

        unconfirmed.removeIf(this::failsAndIsConfirmed);
        assertThat(unconfirmed).hasSize(2500);
        assertThat(damaged.in(LOG)).hasSizeLessThanOrEqualTo(2000);

        for (int retry = 0; retry < 5; retry++) {
            nanos.addAndGet(DamagedRecords.RETRY.toNanos());
            unconfirmed.removeIf(this::failsAndIsConfirmed);
        }
        assertThat(unconfirmed).isEmpty();
    }
}
