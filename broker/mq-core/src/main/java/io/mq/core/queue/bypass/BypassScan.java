package io.mq.core.queue.bypass;

import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Backlog;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Sha256;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.KeyReader;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogSlice;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** One short read of the log, and the command that admits what its {@link ScanPlan} takes. Runs on a search thread. */
final class BypassScan {
    /** Small, because a scan may need only one record before it skips ahead. */
    private static final int READ_BYTES = 64 << 10;

    /** After this many uncompressed bytes, other searches get the thread. */
    private static final int BYTES_MAX = 4 << 20;

    /** Keeps the command below 100 kB. */
    private static final int FILTERED_MAX = 4000;

    private final QueueContext context;
    private final Topic topic;
    private final Backlog backlog;
    private final PartitionId partition;
    private final ScanPlan plan;
    private final int countMax;
    private final boolean mayDownload;
    private final Filter filter;
    private final KeyReader keys = new KeyReader();
    private final MessageDigest digest = Sha256.newDigest();
    private final List<Arrival> arrivals = new ArrayList<>();
    private final List<Long> filtered = new ArrayList<>();

    private long position;
    private long bytes;
    private OptionalLong firstDamaged = OptionalLong.empty();
    private Optional<SegmentNotCachedException> download = Optional.empty();

    BypassScan(QueueContext context, Topic topic, Backlog backlog, ScanPlan plan, int countMax, boolean mayDownload) {
        this.context = context;
        this.topic = topic;
        this.backlog = backlog;
        this.partition = backlog.id().partition();
        this.plan = plan;
        this.countMax = countMax;
        this.mayDownload = mayDownload;
        this.filter = context.state().filter(backlog.id().group());
    }

    /** Returns the first offset that the scan has not examined. */
    long position() {
        return position;
    }

    /** Returns how many more messages the scan was allowed to admit. */
    int unusedCount() {
        return countMax - arrivals.size();
    }

    OptionalLong firstDamaged() {
        return firstDamaged;
    }

    Optional<SegmentNotCachedException> findDownload() {
        return download;
    }

    /** Returns false if a seek or a skip has outdated the scan. */
    CompletableFuture<Boolean> run(int seeks) {
        SegmentLog log = context.state().requireLog(topic, partition);
        long end = log.end();
        while (!isOver() && bytes < BYTES_MAX && download.isEmpty()) {
            position = backlog.bypass().nextUnread(Math.max(plan.skip(position), log.start()));
            Place place = new Place(partition, position);
            if (position >= end || (!mayDownload && context.records().isEvicted(place))) {
                break;
            }
            read(log, place);
        }
        if (arrivals.isEmpty() && filtered.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return backlog.bypass()
                .plan(seeks, context.now(), arrivals, filtered)
                .map(command -> context.submit(topic, backlog.id(), command))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private boolean isOver() {
        return arrivals.size() == countMax || filtered.size() == FILTERED_MAX || plan.endsAt(position);
    }

    private void read(SegmentLog log, Place place) {
        ReadResult<LogSlice> read =
                context.delivery().readers().of(partition, log).read(position, READ_BYTES, LargeBatches.SPLIT);
        long bytesBefore = bytes;
        if ((read.isDamaged() || read.isDownloading())
                && context.records().peek(place).isDamaged()) {
            // As when the queue reads in order, messages with unknown keys block nothing.
            firstDamaged = OptionalLong.of(firstDamaged.orElse(position));
            position = context.records().damaged().endOf(place);
        } else if (read.isDownloading() && context.records().isEvicted(place)) {
            download = read.findDownload();
        } else if (!read.isGone()) {
            read.orThrow().batches().forEach(this::examine);
        }
        bytes = Math.max(bytes, bytesBefore + READ_BYTES);
    }

    private void examine(RecordBatch batch) {
        if (isOver() || bytes >= BYTES_MAX) {
            return;
        }
        bytes += batch.uncompressedSize();
        BatchRecords records = BatchRecords.of(topic, partition, batch);
        for (OffsetRecord record : records.from(position)) {
            long offset = record.offset();
            long key = keys.digestOf(keys.keyOf(record));
            if (plan.considers(key, offset) && !backlog.hasRead(offset)) {
                int size = record.encoded().remaining();
                Optional<Stored> message = records.decodeLazily(record)
                        .map(decoded -> Stored.of(decoded, size, batch.appendTimeMillis()))
                        .filter(stored -> stored.matches(filter, new Place(partition, offset)));
                if (message.isEmpty()) {
                    filtered.add(offset);
                } else if (plan.tryTake(key, offset)) {
                    arrivals.add(context.intake().arrival(topic, offset, message.get(), digest));
                }
            }
            position = offset + 1;
            if (isOver()) {
                return;
            }
        }
        position = Math.max(position, batch.nextOffset());
    }
}
