package io.mq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.WithRecordingNode;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Target;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.StopRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoredSchedulesTest extends WithRecordingNode {

    private void restore(Json entry) {
        Target target = new Target(URI.create(url), Optional.empty(), Optional.empty(), Optional.empty());
        RestoredSchedules schedules = new RestoredSchedules(
                new RestClient(target, Duration.ofMinutes(1), new StopRequest(), text -> {}), "t");
        schedules.add(entry);
        schedules.flush();
        schedules.startSchedules();
    }

    @Test
    void pausedScheduleGetsItsTimingOnlyWhileItIsPaused() {
        Json timing = Json.of("cron", "* * * * * *");

        restore(Entry.SCHEDULE.line().with("name", "s").with("paused", true).with("definition", timing));

        assertThat(requests)
                .containsSubsequence("POST /api/v1/schedules/t/s/pause", "PUT /api/v1/schedules/t/s " + timing);
    }
}
