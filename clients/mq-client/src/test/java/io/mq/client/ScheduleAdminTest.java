package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ScheduleAdminTest extends WithRealBroker {

    @Test
    void aScheduleIsDeclaredPausedRunAndDeleted() {
        ScheduleAdmin schedules = admin.schedules();
        ScheduleTiming timing =
                ScheduleTiming.cron("30 2 29 2 *", ZoneId.of("Asia/Tokyo")).withMissed(ScheduleTiming.Missed.NONE);

        ScheduleInfo declared =
                schedules.declare(TOPIC, "s", timing, Message.of("hi")).join();

        assertThat(declared.timing()).isEqualTo(timing);
        assertThat(declared.nextTimes()).first().asString().endsWith("02-28T17:30:00Z");
        assertThat(schedules.describe(TOPIC, "s").join().message())
                .map(MessageContent::payloadText)
                .contains("hi");
        assertThat(schedules.pause(TOPIC, "s").join().paused()).isTrue();
        assertThat(schedules.run(TOPIC, "s").join()).endsWith("-0-0");
        assertThat(schedules.resume(TOPIC, "s").join().paused()).isFalse();
        assertThat(schedules.list("", "").join().items())
                .extracting(ScheduleInfo::name)
                .containsExactly("s");
        schedules.delete(TOPIC, "s").join();
        assertThatThrownBy(schedules.describe(TOPIC, "s")::join).hasMessageContaining("SCHEDULE_NOT_FOUND");
        assertThatThrownBy(() -> schedules
                        .declare(TOPIC, "s", timing, Message.of("").toPartition(0))
                        .join())
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aHandlerReadsTheDueTime() {
        ScheduleTiming timing = ScheduleTiming.every(Duration.ofSeconds(1));
        ScheduleInfo declared =
                admin.schedules().declare(TOPIC, "s", timing, Message.of("")).join();
        CompletableFuture<LeasedMessage> first = new CompletableFuture<>();

        try (QueueWorker _ = work(config(), first::complete)) {
            assertThat(first.join().dueAt())
                    .map(due -> due.toEpochMilli() % 1000)
                    .contains(declared.nextTimes().get(0).toEpochMilli() % 1000);
        }
        assertThat(declared.timing()).isEqualTo(timing);
    }
}
