package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.admin.FailureFilter;
import io.mq.core.queue.admin.FailureTally;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.admin.RedriveSelection;
import io.mq.core.queue.admin.Triage;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class TriageTest extends QueueFixture {

    /** Parks, because so many rejections would trip the circuit breaker. */
    private void park(int count, IntFunction<String> reasons) {
        publish(
                count,
                i -> new Record(
                        Optional.empty(), StandardCharsets.UTF_8.encode(i % 2 == 0 ? "even" : "odd"), List.of()));
        while (true) {
            List<Settlement> settlements = receive(1000).stream()
                    .map(leased -> new Settlement(leased.token(), Action.PARK, Optional.empty(), reasons.apply((int)
                            leased.message().offset())))
                    .toList();
            if (settlements.isEmpty()) {
                break;
            }
            queues().settle(TOPIC, GROUP, settlements).join();
        }
        awaitCount(DeliveryState.PARKED, count);
    }

    private Triage triage() {
        return queues().operations().triage(TOPIC, GROUP);
    }

    @Test
    void frequentPatternIsFoundAfterThousandsOfUniqueOnes() {
        park(2300, i -> i < 2100 ? "unknown " + Character.toString(0x4e00 + i) : "timeout " + i);

        FailureTally tally =
                triage().tally(DeliveryState.PARKED, FailureFilter.ANY).join();

        assertThat(tally.total()).isEqualTo(2300);
        assertThat(tally.patterns().get(0).example()).isEqualTo("timeout 2100");
        assertThat(tally.patterns().get(0).count()).isEqualTo(200);
    }

    @Test
    void redriveBySearchContinuesAfterARestart() throws IOException {
        park(2200, i -> "timeout " + i);
        RedriveRequest slowly = new RedriveRequest(RedriveRequest.Action.START, List.of(), 600);
        FailureFilter odd = FailureFilter.containing("odd");

        RedriveSelection.Result begun = triage().redrive(
                        new RedriveSelection(slowly, List.of(DeliveryState.PARKED), odd, false))
                .join();
        assertThat(begun.matched()).isEqualTo(1100);
        assertThat(begun.job().state()).isEqualTo(RedriveProgress.State.RUNNING);
        fixture.restart();
        fixture.passTime(Duration.ofSeconds(2));

        awaitCount(DeliveryState.READY, 1100);
        assertThat(triage().tally(DeliveryState.PARKED, odd).join().total()).isZero();
    }
}
