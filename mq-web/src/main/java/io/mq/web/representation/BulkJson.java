package io.mq.web.representation;

import io.mq.batch.Record;
import io.mq.core.broker.publish.BulkPublish;
import io.mq.core.broker.publish.Published;
import io.mq.core.message.Expiry;
import io.mq.web.request.Field;
import io.mq.web.request.IgnoredMembers;
import io.mq.web.request.WrongShapeAdvice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of a request that publishes many messages. */
public final class BulkJson {

    private BulkJson() {}

    /** A message that a user wrote or that mq exported. The members after {@code ttl} occur in exports. */
    @IgnoredMembers({
        "timestamp",
        "dueAt",
        "token",
        "attempt",
        "attempts",
        "cause",
        "reason",
        "explanation",
        "original",
        "decoded"
    })
    @WrongShapeAdvice(
            "each line is a message such as {\"payload\": \"SGk=\"}; delay, deliverAt and durability are query parameters, and 'mq publish' reads other formats")
    public record MessageLine(
            Encoding encoding,
            String key,
            String payload,
            Map<String, String> headers,
            Integer partition,
            Duration ttl,
            String topic,
            Long offset,
            String messageId,
            String scheduleId,
            Integer payloadBytes,
            Boolean truncated,
            ExportError error) {

        /** @param requested the request's {@code encoding} parameter, or null */
        public void addTo(BulkPublish messages, String target, Encoding requested) {
            requireWhole(requested);
            if (topic != null && !isExport() && !topic.equals(target)) {
                throw Field.invalid("topic", "differs from the topic in the path; send one request per topic");
            }
            Record record = MessageJson.recordOf(effectiveEncoding(requested), key, payload, headers);
            // An exported message's partition is that of its source topic, and may not exist in the target.
            messages.add(
                    partition == null || isExport() ? OptionalInt.empty() : OptionalInt.of(partition),
                    ttl == null ? record : Expiry.withTtl(record, ttl));
        }

        private boolean isExport() {
            return offset != null || scheduleId != null;
        }

        private boolean isFromRest() {
            return messageId != null || payloadBytes != null;
        }

        /** The CLI states the encoding only if it is base64. */
        private Encoding effectiveEncoding(Encoding requested) {
            if (encoding != null) {
                return encoding;
            }
            boolean isFromCli = isExport() && !isFromRest() && (topic != null || scheduleId != null);
            return isFromCli ? Encoding.UTF8 : requested;
        }

        private void requireWhole(Encoding requested) {
            if (error != null) {
                throw Field.invalid("error", "shows that the export failed here; export again, or remove this line");
            }
            if (Boolean.TRUE.equals(truncated)) {
                throw Field.invalid("payload", "is truncated; export it again without 'truncate'");
            }
            if (isExport() && "".equals(payload) && headers != null && headers.containsKey("mq.damaged")) {
                throw Field.invalid("payload", "was damaged on disk, so the export lacks it; remove this line");
            }
            if (isFromRest()
                    && encoding == Encoding.UTF8
                    && requested != Encoding.UTF8
                    && (key + payload).contains("\ufffd")) {
                throw Field.invalid(
                        "payload",
                        "or key has U+FFFD, which may stand for bytes that the export has lost; export as base64, or accept it with ?encoding=utf8");
            }
        }
    }

    /** The problem in the last line of a failed export. */
    @IgnoredMembers({"type", "title", "status", "reason", "metadata"})
    public record ExportError(String detail) {}

    @Schema(requiredProperties = {"topic", "count", "durability", "partitions"})
    public record BatchAcknowledged(
            String topic,
            int count,
            @Schema(ref = "Durability") String durability,
            List<PartitionAcknowledged> partitions) {

        public static BatchAcknowledged of(List<BulkPublish.Stored> stored) {
            Published first = stored.get(0).first();
            return new BatchAcknowledged(
                    first.topic(),
                    stored.stream().mapToInt(BulkPublish.Stored::count).sum(),
                    first.durability().name(),
                    stored.stream().map(PartitionAcknowledged::of).toList());
        }
    }

    @Schema(requiredProperties = {"partition", "count"})
    public record PartitionAcknowledged(
            int partition,
            int count,

            @Schema(description = "The partition's other messages follow without gaps")
            Long firstOffset,

            @Schema(description = "Replaces firstOffset for scheduled messages")
            String firstScheduleId) {

        static PartitionAcknowledged of(BulkPublish.Stored stored) {
            Published first = stored.first();
            return new PartitionAcknowledged(
                    first.partition().partition(),
                    stored.count(),
                    first.scheduleId().isEmpty() ? first.offset() : null,
                    first.scheduleId().orElse(null));
        }
    }
}
