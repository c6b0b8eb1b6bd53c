package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Backlog.BacklogSummary;
import io.mq.core.backlog.Status;
import io.mq.core.command.LeaseCommand;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The periodic queue maintenance that a partition's leader performs even without consumers. It expires leases, delays
 * and TTLs, writes dead letters, advances redrives, reads ahead to keep the statistics accurate, and appends scheduled
 * messages when they are due.
 */
public final class QueueMaintenance {
    private static final Logger LOG = System.getLogger(QueueMaintenance.class.getName());

    /**
     * The number of ready messages that a queue reads before workers ask for them. Reading ahead reveals which messages
     * are blocked, filtered out or expired.
     */
    private static final int READ_AHEAD = 1000;

    /**
     * The maximum number of queues for which one maintenance pass starts the first read-ahead. The limit is needed
     * because each pending read uses about 2 kB of heap outside the memory budget.
     */
    private static final int FIRST_READS_MAX = 256;

    private final QueueContext context;
    private final Copier copier;
    private final QueueTasks tasks;

    /** The queues whose circuit breaker was tripped in the previous step. Accessed only by {@link #step}. */
    private Set<QueueId> openCircuits = Set.of();

    QueueMaintenance(QueueContext context) {
        this.context = context;
        this.copier = new Copier(context);
        this.tasks = new QueueTasks(context);
    }

    /**
     * Runs one maintenance pass. Must be called periodically, by one thread at a time. The interval determines the
     * precision of delays.
     */
    public void step() {
        StateView state = context.state();
        context.memory().measure();
        Set<QueueId> openCircuitsNow = new HashSet<>();
        int firstReads = 0;
        for (String group : state.queueGroups()) {
            for (Topic topic : state.topicsOf(group)) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    if (!context.host().leads(topic, partition)) {
                        continue;
                    }
                    Optional<Backlog> backlog = state.storedBacklog(group, topic, partition);
                    if (backlog.isEmpty()
                            && firstReads < FIRST_READS_MAX
                            && wantsFirstRead(group, topic, topic.partition(partition))) {
                        firstReads++;
                        backlog = state.backlog(group, topic, partition);
                    }
                    backlog.ifPresent(present -> maintain(topic, present, openCircuitsNow));
                }
                startInAddedPartitions(group, topic);
            }
        }
        openCircuits = openCircuitsNow;
        long now = context.now();
        state.delayIndexes()
                .filter(delayIndex -> delayIndex.hasWork(now))
                .map(delayIndex -> delayIndex.log().main())
                .forEach(partition -> state.topic(partition.topicId())
                        .filter(topic -> partition.partition() < topic.partitions()
                                && context.host().leads(topic, partition.partition()))
                        .ifPresent(topic -> tasks.start(
                                "scheduled publishing",
                                partition,
                                () -> new DueMessages(context, topic, partition).publish())));
    }

    private boolean wantsFirstRead(String group, Topic topic, PartitionId partition) {
        return context.memory().mayReadAhead()
                && context.state()
                        .offset(group, partition)
                        .flatMap(begin -> context.state()
                                .log(partition)
                                .filter(log -> isWorthReading(topic, log, Math.max(begin.offset(), log.start()))))
                        .isPresent();
    }

    /**
     * Stores the group's start offsets in partitions that were added to the topic. Only the group coordinator does
     * this, because offsets are also missing while a group is being created or deleted. Other nodes cannot distinguish
     * those cases from a new partition.
     */
    private void startInAddedPartitions(String group, Topic topic) {
        if (!context.state().hasOffsetsInAllPartitions(group, topic)
                && context.host().refusalOfStreams(group).isEmpty()) {
            tasks.start(
                    "start in new partitions",
                    group,
                    () -> context.host().startInAddedPartitions(group, topic).thenApply(begun -> false));
        }
    }

    private void maintain(Topic topic, Backlog backlog, Set<QueueId> openCircuitsNow) {
        QueueId queue = backlog.id();
        RetryPolicy retries = context.state().settings(queue.group()).retries();
        BacklogSummary summary = backlog.summary(context.now(), retries);
        if (summary.isDue() || readAhead(topic, queue, summary) > 0) {
            tasks.start("maintenance", queue, () -> advance(topic, backlog, retries));
        }
        if (backlog.count(Status.DEAD_LETTER_PENDING) > 0) {
            tasks.start(
                    "dead-lettering",
                    queue,
                    () -> context.downloads().retry(() -> copier.writeDeadLetters(topic, backlog)));
        }
        if (summary.isCircuitOpen() && openCircuitsNow.add(queue) && !openCircuits.contains(queue)) {
            LOG.log(Level.WARNING, "Queue group ''{0}'': {1}", queue.group(), Pauses.circuitOpen(topic, queue));
        }
    }

    private int readAhead(Topic topic, QueueId queue, BacklogSummary summary) {
        int wanted = Math.min(READ_AHEAD - summary.ready(), context.intake().capacity(queue, summary));
        if (wanted <= 0 || !context.memory().mayReadAhead()) {
            return 0;
        }
        Optional<SegmentLog> log = context.state().log(queue.partition());
        return log.isPresent() && isWorthReading(topic, log.get(), summary.next()) ? wanted : 0;
    }

    /**
     * Statistics alone do not justify a download. With {@code keep_unsettled}, however, retention waits until the queue
     * has passed its expired and filtered messages.
     */
    private static boolean isWorthReading(Topic topic, SegmentLog log, long offset) {
        return offset < log.end()
                && (topic.config().lifetime().keepUnsettled().orElse(false)
                        || DownloadWaits.findEvicted(log, offset).isEmpty());
    }

    private CompletableFuture<Boolean> advance(Topic topic, Backlog backlog, RetryPolicy retries) {
        QueueId queue = backlog.id();
        BacklogSummary summary = backlog.summary(context.now(), retries);
        int wanted = readAhead(topic, queue, summary);
        if (wanted == 0 && !summary.isDue()) {
            // The memory budget for queue state was used up while this task waited. Submit nothing, because even an
            // empty command would create a backlog, which needs memory.
            return CompletableFuture.completedFuture(false);
        }
        return context.intake()
                .admit(
                        topic,
                        queue,
                        summary,
                        wanted,
                        summary.isDue(),
                        admission -> context.submit(
                                topic, queue, new LeaseCommand(queue, context.now(), retries, admission, List.of())))
                .thenApply(none -> false);
    }

    /**
     * Copies the records below {@code start} that queues still need, so that retention can truncate the log.
     *
     * @param then runs after each copy step, so that retention can start freeing a full disk before all records are
     *     copied
     */
    public void copyBeforeRetention(PartitionId log, long start, List<Backlog> users, Runnable then) {
        for (Backlog backlog : users) {
            context.state()
                    .topic(backlog.id().partition().topicId())
                    .filter(topic -> backlog.firstNeeded(log) < start)
                    .ifPresent(topic -> tasks.start(
                            "copy before retention",
                            Map.entry(backlog.id(), log),
                            () -> copier.keep(topic, backlog, log, start).thenApply(hasMore -> {
                                then.run();
                                return hasMore;
                            })));
        }
    }

    /**
     * Completes when the topic can be deleted safely. A dead-letter topic may hold the only records of redriven
     * messages, and those records are copied first.
     */
    public CompletableFuture<Void> prepareDeletion(Topic topic) {
        return DeadLetterDeletion.prepare(context, topic);
    }
}
