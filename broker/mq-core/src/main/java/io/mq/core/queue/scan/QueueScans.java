package io.mq.core.queue.scan;

import io.mq.batch.Priority;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A node's {@link PrioritySearch}es and {@link KeyBypass}es. They outlive dispatchers, which may last for only one receive
 * call. Thread-safe and non-blocking.
 */
public final class QueueScans {
    private static final int SEARCH_HEAP_BYTES = 700;

    private final QueueContext context;
    private final Consumer<QueueId> onProgress;
    private final Map<Backlog, KeyBypass> bypasses = new ConcurrentHashMap<>();
    private final Map<Backlog, PrioritySearch> searches = new ConcurrentHashMap<>();
    private final Map<GroupTopic, SearchWait> waits = new ConcurrentHashMap<>();

    private record GroupTopic(String group, int topicId) {
        static GroupTopic of(Backlog backlog) {
            return new GroupTopic(backlog.id().group(), backlog.id().partition().topicId());
        }
    }

    /**
     * @param priority the highest that an unread message may have
     * @param awaited the priority below which messages should wait for the search
     */
    public record Unread(int priority, int awaited) {
        public static final Unread NONE = new Unread(Priority.NONE, Priority.NONE);
    }

    /** @param onProgress runs on any thread after a scan or a download */
    public QueueScans(QueueContext context, Consumer<QueueId> onProgress) {
        this.context = context;
        this.onProgress = onProgress;
    }

    /** Returns how urgent the messages from an offset on may be, as far as a search could admit them now. */
    public Unread unread(Topic topic, Backlog backlog, BacklogSummary summary, long from) {
        if (context.intake().unread(backlog.id(), from) == 0) {
            return Unread.NONE;
        }
        PrioritySearch search = searches.get(backlog);
        boolean hasRoom = context.intake().earlyCapacity(summary) > 0;
        if (search == null
                && context.state().priorities(topic, backlog.id().partition()).isEmpty()) {
            return new Unread(Priority.DEFAULT, hasRoom ? Priority.DEFAULT : Priority.NONE);
        }
        return (search == null ? newSearch(backlog) : search).unread(topic, from, hasRoom);
    }

    /** Searches until some messages above a priority have been admitted, or none is left. */
    public void searchAbove(Topic topic, Backlog backlog, int priority) {
        PrioritySearch search = searches.computeIfAbsent(backlog, first -> {
            context.memory().chargeSelections(SEARCH_HEAP_BYTES);
            return newSearch(backlog);
        });
        search.start(topic, priority);
    }

    private PrioritySearch newSearch(Backlog backlog) {
        SearchWait wait = waits.computeIfAbsent(GroupTopic.of(backlog), first -> new SearchWait(context::nanoTime));
        return new PrioritySearch(context, backlog, onProgress, wait, false);
    }

    public boolean needsBypass(Backlog backlog, BacklogSummary summary) {
        return context.intake().needsBypass(summary) || (!bypasses.isEmpty() && bypasses.containsKey(backlog));
    }

    /**
     * Looks past busy keys for messages for waiting workers. Returns whether some may come soon.
     *
     * @param seen the backlogs that need a bypass, as they were when the caller last looked for ready messages.
     */
    public boolean bypass(Topic topic, Map<Backlog, BacklogSummary> seen) {
        boolean mayComeSoon = false;
        for (Map.Entry<Backlog, BacklogSummary> each : seen.entrySet()) {
            // A scan may have ended since the caller looked.
            mayComeSoon |= bypassOf(each.getKey()).advance(topic, true)
                    || context.summaryOf(each.getKey()).open() > each.getValue().open();
        }
        return mayComeSoon;
    }

    public boolean bypassAwaitsDownload(Backlog backlog) {
        return bypassOf(backlog).awaitsDownload();
    }

    /** Scans past busy keys without workers, which keeps the statistics accurate and spares the first worker the wait. */
    public void readAhead(Topic topic, Backlog backlog) {
        bypassOf(backlog).advance(topic, false);
    }

    private KeyBypass bypassOf(Backlog backlog) {
        return bypasses.computeIfAbsent(backlog, first -> new KeyBypass(context, backlog, onProgress));
    }

    /** Must be called periodically, by one thread at a time. */
    public void removeObsolete() {
        searches.forEach((backlog, search) -> {
            if (search.isObsolete() && searches.remove(backlog, search)) {
                context.memory().chargeSelections(-SEARCH_HEAP_BYTES);
            }
        });
        bypasses.values().removeIf(KeyBypass::tryClose);
        waits.keySet().retainAll(searches.keySet().stream().map(GroupTopic::of).collect(Collectors.toSet()));
    }
}
