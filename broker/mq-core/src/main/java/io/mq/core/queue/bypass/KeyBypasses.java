package io.mq.core.queue.bypass;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A node's {@link KeyBypass}es, of which only queues with many blocked messages have one. Thread-safe and non-blocking. */
public final class KeyBypasses {
    private final QueueContext context;
    private final Consumer<QueueId> onProgress;
    private final Map<Backlog, KeyBypass> byBacklog = new ConcurrentHashMap<>();

    /** @param onProgress runs on any thread after a scan or a download */
    public KeyBypasses(QueueContext context, Consumer<QueueId> onProgress) {
        this.context = context;
        this.onProgress = onProgress;
    }

    public boolean isNeeded(Backlog backlog, BacklogSummary summary) {
        return context.intake().needsBypass(summary) || (!byBacklog.isEmpty() && byBacklog.containsKey(backlog));
    }

    /**
     * Looks for messages for waiting workers. Returns whether some may come soon.
     *
     * @param seen the backlogs that need a bypass, as they were when the caller last looked for ready messages.
     */
    public boolean search(Topic topic, Map<Backlog, BacklogSummary> seen) {
        boolean mayComeSoon = false;
        for (Map.Entry<Backlog, BacklogSummary> each : seen.entrySet()) {
            // A scan may have ended since the caller looked.
            mayComeSoon |= of(each.getKey()).advance(topic, true)
                    || context.summaryOf(each.getKey()).open() > each.getValue().open();
        }
        return mayComeSoon;
    }

    public boolean awaitsDownload(Backlog backlog) {
        return of(backlog).awaitsDownload();
    }

    /** Scans without workers, which keeps the statistics accurate and spares the first worker the wait. */
    public void readAhead(Topic topic, Backlog backlog) {
        of(backlog).advance(topic, false);
    }

    private KeyBypass of(Backlog backlog) {
        return byBacklog.computeIfAbsent(
                backlog, first -> new KeyBypass(context, backlog, () -> onProgress.accept(backlog.id())));
    }

    /** Must be called periodically, by one thread at a time. */
    public void removeObsolete() {
        byBacklog.values().removeIf(KeyBypass::tryClose);
    }
}
