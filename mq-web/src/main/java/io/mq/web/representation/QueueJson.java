package io.mq.web.representation;

import io.mq.core.backlog.RedriveProgress;
import io.mq.core.config.DurationText;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.Explanation;
import io.mq.core.queue.ListedMessage;
import io.mq.core.queue.Listing;
import io.mq.core.queue.MessagePlace;
import io.mq.core.queue.QueueStatistics;
import io.mq.core.queue.QueuedRecord;
import io.mq.core.queue.RedriveRequest;
import io.mq.web.representation.MessageJson.Content;
import io.mq.web.request.Field;
import io.mq.web.request.Required;
import io.mq.web.request.Within;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The JSON representations for inspecting and managing a queue group's messages. */
public final class QueueJson {

    private QueueJson() {}

    /** @param partition defaults to 0 */
    public record Place(Integer partition, @Required Long offset) {

        public static List<MessagePlace> read(List<Place> places) {
            return places.stream()
                    .map(place -> new MessagePlace(place.partition == null ? 0 : place.partition, place.offset))
                    .toList();
        }
    }

    public record Explained(
            String state,
            String text,
            int attempts,
            String consumerId,
            String until,
            String since,
            Long behindOffset,
            String cause,
            String reason,
            Place deadLetter) {

        public static Explained of(Explanation why) {
            return new Explained(
                    EnumNames.of(why.state()),
                    why.text(),
                    why.attempts(),
                    why.consumerId().orElse(null),
                    why.until().map(Instant::toString).orElse(null),
                    why.since().map(Instant::toString).orElse(null),
                    GroupJson.orNull(why.behindOffset()),
                    why.cause().map(EnumNames::of).orElse(null),
                    why.reason().isEmpty() ? null : why.reason(),
                    why.deadLetter()
                            .map(place -> new Place(place.partition(), place.offset()))
                            .orElse(null));
        }
    }

    /** @param original the content as published, if the message was edited */
    public record QueuedMessage(
            int partition,
            long offset,
            String messageId,
            String timestamp,
            String key,
            String payload,
            Map<String, String> headers,
            Explained explanation,
            Content original) {

        public static QueuedMessage of(ListedMessage listed, MessageBody body) {
            QueuedRecord message = listed.message();
            Content content = Content.of(message.record(), body);
            return new QueuedMessage(
                    message.partition(),
                    message.offset(),
                    message.messageId(),
                    message.appendTime().toString(),
                    content.key(),
                    content.payload(),
                    content.headers(),
                    Explained.of(listed.explanation()),
                    listed.original().map(record -> Content.of(record, body)).orElse(null));
        }
    }

    /** @param nextPageToken absent on the last page */
    public record QueuedMessageList(List<QueuedMessage> messages, String nextPageToken) {

        public static QueuedMessageList of(Listing page, MessageBody body) {
            return new QueuedMessageList(
                    page.messages().stream()
                            .map(listed -> QueuedMessage.of(listed, body))
                            .toList(),
                    page.nextToken().isEmpty() ? null : page.nextToken());
        }
    }

    public record EditMessage(
            String payload, Map<String, String> headers, List<String> removeHeaders, Encoding encoding) {}

    public record Selection(@Required List<Place> messages) {}

    public record Changed(int changed) {}

    /** @param messages defaults to all dead and parked messages */
    public record Redrive(
            String action,
            List<Place> messages,
            String cause,
            String reason,
            @Within(min = 1, max = 100_000) Integer perSecond) {

        public RedriveRequest toRequest() {
            // An empty search result must not turn into a redrive of everything.
            if (messages != null && messages.isEmpty()) {
                throw Field.invalid("messages", "is empty; omit it to redrive all dead and parked messages");
            }
            return new RedriveRequest(
                    action == null
                            ? RedriveRequest.Action.START
                            : EnumNames.read("action", action, RedriveRequest.Action.values()),
                    messages == null ? List.of() : Place.read(messages),
                    perSecond == null ? 0 : perSecond);
        }
    }

    public record RedriveJob(String state, long redriven, long remaining) {

        public static RedriveJob of(RedriveProgress progress) {
            return new RedriveJob(EnumNames.of(progress.state()), progress.redriven(), progress.remaining());
        }
    }

    /** A queue group's statistics for one topic. */
    public record QueueTopic(
            String topic,
            long ready,
            long leased,
            long delayed,
            long blocked,
            long parked,
            long dead,
            String oldestAge,
            long acknowledged,
            long filtered,
            long expired,
            long removed,
            long stateBytes,
            RedriveJob redrive) {

        static QueueTopic of(QueueStatistics metrics) {
            return new QueueTopic(
                    metrics.topic(),
                    metrics.count(DeliveryState.READY),
                    metrics.count(DeliveryState.LEASED),
                    metrics.count(DeliveryState.DELAYED),
                    metrics.count(DeliveryState.BLOCKED),
                    metrics.count(DeliveryState.PARKED),
                    metrics.count(DeliveryState.DEAD),
                    DurationText.format(metrics.oldestAge()),
                    metrics.count(DeliveryState.DONE),
                    metrics.count(DeliveryState.FILTERED),
                    metrics.count(DeliveryState.EXPIRED),
                    metrics.count(DeliveryState.REMOVED),
                    metrics.stateBytes(),
                    RedriveJob.of(metrics.redrive()));
        }
    }
}
