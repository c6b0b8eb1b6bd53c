package io.mq.web.representation;

import io.mq.core.message.MessageId;
import io.mq.core.search.Findings;
import java.util.List;
import java.util.Map;

/** The JSON representations of search and tail results. */
public final class SearchJson {
    private SearchJson() {}

    /** @param payloadBytes the size of the payload before truncation */
    public record FoundMessage(
            int partition,
            long offset,
            String messageId,
            String timestamp,
            String key,
            String payload,
            Map<String, String> headers,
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
                    content.headers(),
                    hit.payloadBytes(),
                    hit.record().payload().remaining() < hit.payloadBytes());
        }
    }

    /**
     * @param unsearched present only if a tail stopped before it had found the requested number of recent messages
     * @param cursor absent at the end of a search
     */
    public record FoundMessages(
            List<FoundMessage> messages, long scanned, long remaining, Long unsearched, String cursor) {
        public static FoundMessages of(Findings findings, MessageBody body) {
            return new FoundMessages(
                    findings.hits().stream()
                            .map(hit -> FoundMessage.of(hit, body))
                            .toList(),
                    findings.scanned(),
                    findings.remaining(),
                    findings.unsearched() == 0 ? null : findings.unsearched(),
                    findings.cursor().orElse(null));
        }
    }
}
