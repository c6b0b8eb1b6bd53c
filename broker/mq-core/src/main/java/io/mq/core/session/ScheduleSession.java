package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.Broker;
import io.mq.core.message.Bounds;
import io.mq.core.message.Place;
import io.mq.core.search.SchedulePage;
import io.mq.core.search.ScheduleQuery;
import io.mq.core.search.ScheduledMessage;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link Session} that lists and cancels scheduled messages. */
public final class ScheduleSession {

    private final Session session;
    private final Broker broker;
    private final Authorizer authorizer;

    /** @param count how many of the page's matches were cancelled; the others had left the schedule meanwhile */
    public record Cancelled(SchedulePage<Place> page, int count) {}

    ScheduleSession(Session session, Broker broker) {
        this.session = session;
        this.broker = broker;
        this.authorizer = session.authorizer();
    }

    public CompletableFuture<SchedulePage<ScheduledMessage>> list(
            ScheduleQuery query, int messagesMax, int payloadBytesMax) {
        return session.read(query.topic(), () -> broker.searches().scheduled(query, messagesMax, payloadBytesMax))
                .thenApply(page -> {
                    page.matches()
                            .forEach(message -> session.consumed(
                                    1, message.stored().record().sizeInBytes()));
                    return page;
                });
    }

    public CompletableFuture<Void> cancel(String topic, String scheduleId) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, topic, "cancel scheduled messages");
        return broker.publisher().cancel(topic, scheduleId);
    }

    /** Returns the latest append time that a query covers now. */
    public Instant coveredUntil(ScheduleQuery query) {
        Instant now = session.now();
        return query.until().filter(now::isAfter).orElse(now);
    }

    /**
     * Cancels the matches of one step of a search. Besides {@code publish}, this needs {@code consume}, because the
     * counts reveal the content of messages.
     *
     * @param isAll whether the caller has confirmed that a query without criteria is intended
     */
    public CompletableFuture<Cancelled> cancelMatching(ScheduleQuery query, boolean isAll, boolean isDryRun) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, query.topic(), "cancel scheduled messages");
        if (query.selectsAll() && !isAll) {
            throw Bounds.invalid("all", "must be true to cancel every scheduled message; otherwise give criteria");
        }
        // In a search, an empty value matches any value. Here, "tenant=$UNSET" would cancel every tenant's messages.
        if (query.criteria().headers().containsValue("")) {
            throw Bounds.invalid(
                    "headers",
                    "must have values when cancelling; to match any value, use the filter \"NAME\" IS NOT NULL");
        }
        return session.read(query.topic(), () -> broker.searches().scheduledPlaces(query))
                .thenCompose(page -> isDryRun || page.matches().isEmpty()
                        ? CompletableFuture.completedFuture(new Cancelled(page, 0))
                        : cancelAudited(query.topic(), page.matches()).thenApply(count -> new Cancelled(page, count)));
    }

    private CompletableFuture<Integer> cancelAudited(String topic, List<Place> messages) {
        return session.audited(
                "cancel-scheduled",
                "%s (%d matching)".formatted(Resource.topic(topic), messages.size()),
                Detail.EMPTY,
                () -> broker.publisher().cancelAll(topic, messages),
                count -> Detail.of("count", count).onlyIf(count > 0));
    }
}
