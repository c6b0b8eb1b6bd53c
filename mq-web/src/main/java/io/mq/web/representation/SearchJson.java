package io.mq.web.representation;

import io.mq.core.message.MessageId;
import io.mq.core.search.Findings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of search and tail results. */
public final class SearchJson {
    private SearchJson() {}

    @Schema(
            requiredProperties = {
                "partition",
                "offset",
                "messageId",
                "timestamp",
                "payload",
                "headers",
                "payloadBytes",
                "truncated"
            })
    public record FoundMessage(
            int partition,
            long offset,
            String messageId,
            @Schema(format = "date-time") String timestamp,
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
        static FoundMessage of(Findings.Hit hit, MessageBody body) {
            MessageJson.Content content = MessageJson.Content.of(hit.record(), body);
            return new FoundMessage(
                    hit.place().log().partition(),
                    hit.place().offset(),
                    MessageId.of(hit.place().log(), hit.place().offset()),
                    hit.appendTime().toString(),
                    content.key(),
                    content.payload(),
                    content.encoding(),
                    content.headers(),
                    content.headerList(),
                    content.createTimeMillis(),
                    content.tombstone(),
                    hit.payloadBytes(),
                    hit.isTruncated());
        }
    }

    @Schema(requiredProperties = {"messages", "scanned", "remaining"})
    public record FoundMessages(
            List<FoundMessage> messages,

            @Schema(description = "The number of messages that this request scanned")
            long scanned,

            @Schema(description = "The number of messages left to scan")
            long remaining,

            @Schema(
                    description =
                            "The number of older messages left unscanned if a tail stopped before finding as many as"
                                    + " last requested; use a search to scan them")
            Long unsearched,

            @Schema(description = "Absent at the end of a search")
            String cursor,

            @Schema(description = "If this request found nothing: the requested headers that no scanned message had")
            List<String> missingHeaders,

            @Schema(
                    description =
                            "If this request found nothing: the filter's names that no scanned message had as a header"
                                    + " or a JSON field")
            List<String> missingFields,

            @Schema(
                    description =
                            "Present if the filter may not mean what was intended, or messages were removed during the search")
            String warning) {
        public static FoundMessages of(Findings findings, MessageBody body, Optional<String> warning) {
            return new FoundMessages(
                    findings.hits().stream()
                            .map(hit -> FoundMessage.of(hit, body))
                            .toList(),
                    findings.scanned(),
                    findings.remaining(),
                    findings.unsearched() == 0 ? null : findings.unsearched(),
                    findings.cursor().orElse(null),
                    nullIfEmpty(findings.missing().headers()),
                    nullIfEmpty(findings.missing().fields()),
                    findings.warning().or(() -> warning).orElse(null));
        }

        private static List<String> nullIfEmpty(List<String> names) {
            return names.isEmpty() ? null : names;
        }
    }
}
