package io.mq.core.queue.priority;

import io.mq.batch.Priority;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The priority searches of a node. They outlive dispatchers, which may last for only one receive call. Thread-safe. */
public final class PrioritySearches {
    private static final int SEARCH_HEAP_BYTES = 700;

    private final QueueContext context;
    private final Map<Backlog, PrioritySearch> byBacklog = new ConcurrentHashMap<>();
    private final Map<GroupTopic, SearchWait> waits = new ConcurrentHashMap<>();

    private record GroupTopic(String group, int topicId) {
        static GroupTopic of(Backlog backlog) {
            return new GroupTopic(backlog.id().group(), backlog.id().partition().topicId());
        }
    }

    public PrioritySearches(QueueContext context) {
        this.context = context;
    }

    /** Returns how urgent the messages from an offset on may be, as far as a search could admit them now. */
    public PrioritySearch.Unread unread(Topic topic, Backlog backlog, BacklogSummary summary, long from) {
        if (context.intake().unread(backlog.id(), from) == 0) {
            return PrioritySearch.Unread.NONE;
        }
        PrioritySearch search = byBacklog.get(backlog);
        boolean hasRoom = context.intake().earlyCapacity(summary) > 0;
        if (search == null
                && context.state().priorities(topic, backlog.id().partition()).isEmpty()) {
            return new PrioritySearch.Unread(Priority.DEFAULT, hasRoom ? Priority.DEFAULT : Priority.NONE);
        }
        return (search == null ? newSearch(backlog) : search).unread(topic, from, hasRoom);
    }

    public PrioritySearch of(Backlog backlog) {
        return byBacklog.computeIfAbsent(backlog, first -> {
            context.memory().chargeSelections(SEARCH_HEAP_BYTES);
            return newSearch(backlog);
        });
    }

    private PrioritySearch newSearch(Backlog backlog) {
        SearchWait wait = waits.computeIfAbsent(GroupTopic.of(backlog), first -> new SearchWait(context::nanoTime));
        return new PrioritySearch(context, backlog, wait);
    }

    /** Must be called periodically, by one thread at a time. */
    public void removeObsolete() {
        byBacklog.forEach((backlog, search) -> {
            if (search.isObsolete() && byBacklog.remove(backlog, search)) {
                context.memory().chargeSelections(-SEARCH_HEAP_BYTES);
            }
        });
        waits.keySet().retainAll(byBacklog.keySet().stream().map(GroupTopic::of).collect(Collectors.toSet()));
    }
}
