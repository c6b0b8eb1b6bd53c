package io.mq.core.queue.scan;

import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.OffsetRecord;
import io.mq.core.storage.SegmentLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A scan of one turn, which admits what its {@link ScanPlan} takes. */
final class BypassScan extends LogScan {
    /** Small, because a scan may need only one record before it skips ahead. */
    private static final int READ_BYTES = 64 << 10;

    /** Keeps the command below 100 kB. */
    private static final int FILTERED_MAX = 4000;

    final ScanPlan plan;
    OptionalLong firstDamaged = OptionalLong.empty();

    private final boolean mayDownload;
    private final List<Long> filtered = new ArrayList<>();

    BypassScan(KeyBypass scanner, Topic topic, int seeks, int countMax, ScanPlan plan, boolean mayDownload) {
        super(scanner, topic, seeks, countMax);
        this.plan = plan;
        this.mayDownload = mayDownload;
    }

    @Override
    boolean step(SegmentLog log) {
        if (isOver()) {
            return false;
        }
        position = backlog.bypass().nextUnread(Math.max(plan.skip(position), log.start()));
        if (position >= end || (!mayDownload && isEvicted())) {
            return false;
        }
        read(log, READ_BYTES);
        return bytes < TURN_BYTES && download.isEmpty();
    }

    @Override
    boolean isOver() {
        return room() == 0 || filtered.size() == FILTERED_MAX || plan.endsAt(position);
    }

    /** As when the queue reads in order, messages with unknown keys block nothing. */
    @Override
    void onDamage() {
        firstDamaged = OptionalLong.of(firstDamaged.orElse(position));
    }

    @Override
    void examine(OffsetRecord record) {
        long offset = record.offset();
        long key = keys.digestOf(keys.keyOf(record));
        if (plan.considers(key, offset) && !backlog.hasRead(offset)) {
            Optional<Stored> message = findMatch(record);
            if (message.isEmpty()) {
                filtered.add(offset);
            } else if (plan.tryTake(key, offset)) {
                take(offset, message.get());
            }
        }
    }

    @Override
    CompletableFuture<Boolean> admit() {
        return arrivals.isEmpty() && filtered.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : admitPastAllRead(filtered);
    }
}
