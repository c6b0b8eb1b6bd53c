package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Backlog.BacklogSummary;
import io.mq.core.message.Topic;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The priority searches of a node. They outlive dispatchers, which may last for only one receive call. Thread-safe. */
final class PrioritySearches {
    private static final int SEARCH_HEAP_BYTES = 400;

    private final QueueContext context;
    private final Map<Backlog, PrioritySearch> byBacklog = new ConcurrentHashMap<>();

    PrioritySearches(QueueContext context) {
        this.context = context;
    }

    /** Returns how urgent the messages from an offset on may be, as far as a search could admit them now. */
    PrioritySearch.Unread unread(Topic topic, Backlog backlog, BacklogSummary summary, long from) {
        if (context.intake().unread(backlog.id(), from) == 0) {
            return PrioritySearch.Unread.NONE;
        }
        PrioritySearch search = byBacklog.get(backlog);
        return (search == null ? new PrioritySearch(context, backlog) : search)
                .unread(topic, from, context.intake().earlyCapacity(summary) > 0);
    }

    PrioritySearch of(Backlog backlog) {
        return byBacklog.computeIfAbsent(backlog, first -> {
            context.memory().chargeSelections(SEARCH_HEAP_BYTES);
            return new PrioritySearch(context, backlog);
        });
    }

    /** Must be called periodically, by one thread at a time. */
    void removeObsolete() {
        byBacklog.forEach((backlog, search) -> {
            if (search.isObsolete() && byBacklog.remove(backlog, search)) {
                context.memory().chargeSelections(-SEARCH_HEAP_BYTES);
            }
        });
    }
}
