package io.mq.web.representation;

import io.mq.core.search.Findings;
import io.mq.core.search.SchedulePage;
import io.mq.core.search.ScheduledMessage;
import io.mq.core.session.ScheduleSession.Cancelled;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of scheduled messages. */
public final class ScheduleJson {

    private ScheduleJson() {}

    @Schema(
            requiredProperties = {
                "scheduleId",
                "partition",
                "dueAt",
                "timestamp",
                "payload",
                "headers",
                "payloadBytes",
                "truncated"
            })
    public record ScheduledEntry(
            String scheduleId,
            int partition,
            @Schema(format = "date-time") String dueAt,

            @Schema(format = "date-time", description = "When the broker accepted the message")
            String timestamp,

            String key,
            String payload,
            @Schema(ref = "Encoding") String encoding,
            Map<String, String> headers,
            @Schema(description = MessageJson.HEADER_LIST) List<MessageJson.HeaderEntry> headerList,
            @Schema(description = MessageJson.CREATE_TIME) Long createTimeMillis,
            @Schema(description = MessageJson.TOMBSTONE) Boolean tombstone,

            @Schema(description = "The size of the payload before truncation")
            int payloadBytes,

            boolean truncated) {

        static ScheduledEntry of(ScheduledMessage message, MessageBody body) {
            Findings.Hit stored = message.stored();
            MessageJson.Content content = MessageJson.Content.of(stored.record(), body);
            return new ScheduledEntry(
                    message.scheduleId(),
                    message.partition(),
                    message.dueAt().toString(),
                    stored.appendTime().toString(),
                    content.key(),
                    content.payload(),
                    content.encoding(),
                    content.headers(),
                    content.headerList(),
                    content.createTimeMillis(),
                    content.tombstone(),
                    stored.payloadBytes(),
                    stored.isTruncated());
        }
    }

    @Schema(requiredProperties = {"messages", "scanned", "remaining", "unreadable"})
    public record ScheduledList(
            List<ScheduledEntry> messages,

            @Schema(description = "The number of messages that this request scanned")
            long scanned,

            @Schema(description = "The number of messages left to scan")
            long remaining,

            @Schema(description = "The number of damaged messages that this request skipped")
            long unreadable,

            @Schema(description = "Absent on the last page") String cursor,

            @Schema(description = "Present if the filter may not mean what was intended")
            String warning) {

        public static ScheduledList of(
                SchedulePage<ScheduledMessage> page, MessageBody body, Optional<String> warning) {
            return new ScheduledList(
                    page.matches().stream()
                            .map(message -> ScheduledEntry.of(message, body))
                            .toList(),
                    page.scanned(),
                    page.remaining(),
                    page.unreadable(),
                    page.cursor().orElse(null),
                    warning.orElse(null));
        }
    }

    @Schema(
            description = "The counts of one request, without those of earlier requests",
            requiredProperties = {"matched", "cancelled", "scanned", "remaining", "unreadable"})
    public record CancelledMessages(
            long matched,

            @Schema(description = "0 in a dry run; otherwise the matches that had not left the schedule meanwhile")
            long cancelled,

            long scanned,

            @Schema(description = "The number of messages left to scan")
            long remaining,

            @Schema(description = "The number of damaged messages that stay scheduled")
            long unreadable,

            @Schema(description = "Absent once all messages have been scanned")
            String cursor,

            @Schema(description = "Present if the filter may not mean what was intended")
            String warning,

            @Schema(
                    format = "date-time",
                    description = "After a dry run, the value of until that spares the messages published since")
            String until) {

        public static CancelledMessages of(Cancelled cancelled, Optional<String> warning, Optional<Instant> until) {
            SchedulePage<?> page = cancelled.page();
            return new CancelledMessages(
                    page.matches().size(),
                    cancelled.count(),
                    page.scanned(),
                    page.remaining(),
                    page.unreadable(),
                    page.cursor().orElse(null),
                    warning.orElse(null),
                    until.map(Instant::toString).orElse(null));
        }
    }
}
