package io.mq.grpc.wire;

import com.google.protobuf.Timestamp;
import io.mq.core.filter.Filter;
import io.mq.core.message.Bounds;
import io.mq.core.search.Criteria;
import io.mq.core.search.SchedulePage;
import io.mq.core.search.ScheduleQuery;
import io.mq.core.search.ScheduledMessage;
import io.mq.core.session.ScheduleSession.Cancelled;
import io.mq.proto.CancelMatchingScheduledResponse;
import io.mq.proto.ListScheduledRequest;
import io.mq.proto.ListScheduledResponse;
import io.mq.proto.ScheduledCriteria;
import java.time.Instant;
import java.util.Optional;

/** Converts the requests and responses of the calls that list and cancel scheduled messages. */
public final class ScheduleMessages {

    private static final int PAGE_SIZE_DEFAULT = 100;
    private static final int PAGE_SIZE_MAX = 1000;

    private ScheduleMessages() {}

    public static int pageSize(ListScheduledRequest request) {
        return request.getPageSize() == 0
                ? PAGE_SIZE_DEFAULT
                : Bounds.require("page_size", request.getPageSize(), 1, PAGE_SIZE_MAX);
    }

    public static ScheduleQuery query(String topic, ScheduledCriteria given, String pageToken) {
        return new ScheduleQuery(
                topic,
                given.hasPartition() ? Optional.of(given.getPartition()) : Optional.empty(),
                new Criteria(
                        given.hasKey() ? Optional.of(given.getKey().asReadOnlyByteBuffer()) : Optional.empty(),
                        given.getHeadersMap(),
                        given.getText(),
                        Filter.parseForSearch(given.getFilter())),
                time("due_from", given.hasDueFrom(), given.getDueFrom()),
                time("due_until", given.hasDueUntil(), given.getDueUntil()),
                time("since", given.hasSince(), given.getSince()),
                time("until", given.hasUntil(), given.getUntil()),
                pageToken);
    }

    private static Optional<Instant> time(String field, boolean isSet, Timestamp time) {
        return isSet ? Optional.of(Times.instant(field, time)) : Optional.empty();
    }

    /** Returns the approximate heap size of the response. */
    public static int bytes(SchedulePage<ScheduledMessage> page) {
        return page.matches().stream()
                .mapToInt(message -> message.stored().record().heapBytes())
                .sum();
    }

    public static ListScheduledResponse toProto(SchedulePage<ScheduledMessage> page) {
        ListScheduledResponse.Builder response = ListScheduledResponse.newBuilder()
                .setNextPageToken(page.cursor().orElse(""))
                .setScanned(page.scanned())
                .setRemaining(page.remaining())
                .setUnreadable(page.unreadable());
        for (ScheduledMessage message : page.matches()) {
            response.addMessagesBuilder()
                    .setScheduleId(message.scheduleId())
                    .setPartition(message.partition())
                    .setDueAt(Times.toProto(message.dueAt()))
                    .setTimestamp(Times.toProto(message.stored().appendTime()))
                    .setRecord(RecordMessages.toRecord(message.stored().record()));
        }
        return response.build();
    }

    public static CancelMatchingScheduledResponse toProto(Cancelled cancelled) {
        SchedulePage<?> page = cancelled.page();
        return CancelMatchingScheduledResponse.newBuilder()
                .setMatched(page.matches().size())
                .setCancelled(cancelled.count())
                .setNextPageToken(page.cursor().orElse(""))
                .setScanned(page.scanned())
                .setRemaining(page.remaining())
                .setUnreadable(page.unreadable())
                .build();
    }
}
