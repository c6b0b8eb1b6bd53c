package io.mq.core.broker.schedule;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.schedule.AppendOccurrencesCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.schedule.ScheduleProgress.Occurrence;
import io.mq.core.state.schedule.StoredSchedule;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** Appends triggered occurrences to their partitions. Thread-safe and non-blocking. */
final class OccurrenceWriter {

    /** Fits into a command whatever the message size limit is. A larger message gets a batch of its own. */
    private static final int BATCH_BYTES_MAX = 48 << 10;

    /** Bounds what one shard's journal holds for schedules at a time. */
    private static final int WRITE_BYTES_MAX = 2 << 20;

    /** The added headers, without the schedule's name. */
    private static final int HEADER_BYTES = 56;

    private final Shards shards;
    private final Appender appender;
    private final Templates templates;
    private final InstantSource clock;
    private final LongAdder published = new LongAdder();
    private final LongAdder latenessMillis = new LongAdder();

    /**
     * The pending occurrences of a partition.
     *
     * @param appended the partition's last sequence number
     * @param pending by sequence number; must have all schedules with a higher number from one view of the catalog
     */
    record Outbox(Topic topic, int partition, long appended, NavigableMap<Long, StoredSchedule> pending) {}

    OccurrenceWriter(Shards shards, Appender appender, Templates templates, InstantSource clock) {
        this.shards = shards;
        this.appender = appender;
        this.templates = templates;
        this.clock = clock;
    }

    long published() {
        return published.sum();
    }

    long latenessMillis() {
        return latenessMillis.sum();
    }

    /** Takes the oldest occurrences out of one shard's outboxes, and appends them. */
    CompletableFuture<Void> write(List<Outbox> outboxes) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        long bytes = 0;
        outboxes.sort(Comparator.comparing(outbox -> outbox.pending.firstKey()));
        for (Outbox outbox : outboxes) {
            long after = outbox.appended;
            try {
                while (!outbox.pending.isEmpty() && bytes < WRITE_BYTES_MAX) {
                    List<StoredSchedule> batch = takeBatch(outbox.pending);
                    AppendOccurrencesCommand command = commandFor(outbox, after, batch);
                    appends.add(submit(outbox, command, batch));
                    after = command.through();
                    bytes += command.batch().sizeInBytes();
                }
            } catch (BrokerException e) {
                // The other partitions must not wait for this one.
                appends.add(CompletableFuture.failedFuture(e));
            }
        }
        return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new));
    }

    private static List<StoredSchedule> takeBatch(NavigableMap<Long, StoredSchedule> pending) {
        List<StoredSchedule> batch = new ArrayList<>();
        int bytes = 0;
        while (!pending.isEmpty()) {
            Schedule next = pending.firstEntry().getValue().declared();
            bytes += next.templateBytes().remaining() + next.key().name().length() + HEADER_BYTES;
            if (bytes > BATCH_BYTES_MAX && !batch.isEmpty()) {
                break;
            }
            batch.add(pending.pollFirstEntry().getValue());
        }
        return batch;
    }

    private AppendOccurrencesCommand commandFor(Outbox outbox, long after, List<StoredSchedule> batch) {
        appender.requireAvailable(Optional.empty());
        List<Record> records = batch.stream()
                .map(each -> Templates.occurrence(
                        templates.read(each.declared()),
                        each.key().name(),
                        lastOf(each).dueAt(),
                        false))
                .toList();
        PartitionId partition = outbox.topic.partition(outbox.partition);
        return new AppendOccurrencesCommand(
                partition,
                after,
                lastOf(batch.getLast()).sequence(),
                appender.storable(outbox.topic, partition, RecordBatch.of(records)));
    }

    private CompletableFuture<Void> submit(
            Outbox outbox, AppendOccurrencesCommand command, List<StoredSchedule> batch) {
        int count = batch.size();
        long dueSum = batch.stream().mapToLong(each -> lastOf(each).dueAt()).sum();
        return appender.appendOccurrences(shards.of(outbox.topic, outbox.partition), outbox.topic, command)
                .thenAccept(isAppended -> {
                    if (isAppended) {
                        published.add(count);
                        latenessMillis.add(Math.max(0, clock.millis() * count - dueSum));
                    }
                });
    }

    private static Occurrence lastOf(StoredSchedule stored) {
        return stored.progress().last().orElseThrow();
    }
}
