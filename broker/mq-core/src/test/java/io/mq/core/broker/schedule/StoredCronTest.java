package io.mq.core.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Records;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.message.schedule.ScheduleOwner;
import io.mq.core.message.schedule.Timing;
import io.mq.core.state.schedule.ScheduleState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredCronTest {

    private static final Timing AMBIGUOUS = Timing.cron("0 0 9 * * */2", "");

    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), new SimulatedDisk());

    private List<Instant> declare(String name, Timing timing, String payload) {
        ScheduleRequest request = new ScheduleRequest("t", name, timing, MissedPolicy.ONE, Records.record(payload));
        return fixture.broker()
                .schedules()
                .declare(request, new ScheduleOwner("", ""), false)
                .join()
                .schedule()
                .nextTimes();
    }

    @Test
    void ambiguousExpressionIsRefusedUnlessTheScheduleAlreadyHasIt() throws IOException {
        try (fixture) {
            fixture.start();
            fixture.create("t", 1);
            List<Instant> times = declare("old", Timing.cron("0 0 9 * * SUN,TUE,THU,SAT", ""), "a");
            fixture.restartWith(image -> {
                Map<ScheduleKey, Schedule> rows = new HashMap<>(image.rows(ScheduleState.DECLARED));
                rows.replaceAll(
                        (key, old) -> new Schedule(key, AMBIGUOUS, old.missed(), old.owner(), old.templateBytes()));
                return image.with(ScheduleState.DECLARED, rows);
            });

            assertThat(declare("old", AMBIGUOUS, "b")).isNotEmpty().isEqualTo(times);
            assertThatThrownBy(() -> declare("new", AMBIGUOUS, "b")).hasMessageContaining("list the days by name");
        }
    }
}
