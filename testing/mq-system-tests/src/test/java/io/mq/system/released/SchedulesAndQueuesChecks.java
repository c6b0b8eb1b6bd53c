package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Continues the work that {@link SchedulesAndTimeLimits} and {@link OldQueueRules} left on a released version. */
final class SchedulesAndQueuesChecks {

    private SchedulesAndQueuesChecks() {}

    static void assertUsable(String url, int runNumber) throws IOException, InterruptedException {
        assertCronKeepsItsWeekdays(url, runNumber);
        assertTimedOutMessageIsReady(SchedulesAndTimeLimits.limited(url, runNumber));
        assertFilterKeepsItsMeaning(OldQueueRules.filtered(url, runNumber));
        assertRedriveResumes(OldQueueRules.redriven(url, runNumber));
        assertSeekIsKept(OldQueueRules.sought(url, runNumber));
    }

    private static void assertCronKeepsItsWeekdays(String url, int runNumber) throws IOException, InterruptedException {
        String schedule =
                "%s/api/v1/schedules/%s/alternate".formatted(url, SchedulesAndTimeLimits.scheduledTopic(runNumber));
        assertThat(RestValues.get(schedule, "").getAsJsonObject().getAsJsonArray("nextTimes"))
                .map(time ->
                        Instant.parse(time.getAsString()).atZone(ZoneOffset.UTC).getDayOfWeek())
                .containsOnly(DayOfWeek.SUNDAY, DayOfWeek.TUESDAY, DayOfWeek.THURSDAY, DayOfWeek.SATURDAY);
    }

    private static void assertTimedOutMessageIsReady(RestQueue queue) throws IOException, InterruptedException {
        JsonObject message = queue.receive();
        assertThat(message.get("payload").getAsString()).isEqualTo("retried");
        assertThat(message.get("attempt").getAsInt()).isEqualTo(2);
    }

    private static void assertFilterKeepsItsMeaning(RestQueue queue) throws IOException, InterruptedException {
        for (String headers : List.of("header.region=eu", "header.retry-count=4", "header.zip=01234")) {
            queue.publish(headers, "filtered");
        }
        for (String headers :
                List.of("header.region=a&header.eu=a", "header.retry=5&header.count=1", "header.zip=668")) {
            queue.publish(headers, headers);
            assertThat(queue.settleNext("ack")).isEqualTo(headers);
        }
    }

    private static void assertRedriveResumes(RestQueue queue) throws IOException, InterruptedException {
        RestValues.post(queue.url() + queue.path() + "/redrive", "{\"action\": \"resume\"}");
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < OldQueueRules.REDRIVEN; i++) {
            payloads.add(queue.settleNext("ack"));
        }
        assertThat(payloads).containsExactlyInAnyOrder("failure 0", "failure 1", "failure 2");
    }

    private static void assertSeekIsKept(RestQueue queue) throws IOException, InterruptedException {
        assertThat(queue.settleNext("ack")).isEqualTo("repeated");
        queue.publish("key=a", "no longer blocked");
        assertThat(queue.settleNext("ack")).isEqualTo("no longer blocked");
    }

    /** Call this once the clock has jumped by more than a week. */
    static void assertSchedulesPublish(String url, int runNumber) throws IOException, InterruptedException {
        RestValues.await(
                "%s/api/v1/topics/%s/partitions/0/messages?encoding=utf8"
                        .formatted(url, SchedulesAndTimeLimits.scheduledTopic(runNumber)),
                page -> {
                    List<String> payloads = payloads(page);
                    // The manual run may have expired, and the missed occurrence must not follow it.
                    assertThat(payloads).doesNotHaveDuplicates().doesNotContain("never");
                    return payloads.containsAll(List.of("stock", "sales"));
                });
    }

    /** Call this after the upgrade, once the node's default retention has passed. */
    static void assertDeadLettersOutliveTheDefaultRetention(String url) throws IOException, InterruptedException {
        // This topic was written last, so the dead letters are older than its messages.
        RestValues.await(
                url + "/api/v1/topics/verbatim-1",
                topic -> topic.get("messages").getAsLong() == 0);
        for (int runNumber = 0; runNumber < 2; runNumber++) {
            String deadLetters = "%s/api/v1/topics/%s.dlq/partitions/0/messages?encoding=utf8"
                    .formatted(url, OldQueueRules.kept(url, runNumber).topic());
            assertThat(payloads(RestValues.get(deadLetters, "").getAsJsonObject()))
                    .containsExactly("unpaid");
        }
    }

    private static List<String> payloads(JsonObject page) {
        return page.getAsJsonArray("messages").asList().stream()
                .map(message -> message.getAsJsonObject().get("payload").getAsString())
                .toList();
    }
}
