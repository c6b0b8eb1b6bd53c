package io.mq.core.broker.repair;

import io.mq.core.broker.encryption.LogEncryption;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.message.Place;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.state.compaction.CompactionState;
import io.mq.core.state.log.SegmentName;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.repair.SegmentRepair;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.task.BackgroundTask;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** Repairs this node's damaged segments, one at a time. It needs its own thread, because it waits for the store. */
public final class SegmentRepairer implements CopySearch {

    private static final Logger LOG = System.getLogger(SegmentRepairer.class.getName());

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The delay doubles up to this limit, so a copy that becomes reachable is used soon. */
    private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(1);

    /** An attempt reads whole segments, so retries get only about a tenth of the time. */
    private static final int PAUSE_FACTOR = 10;

    private record Retry(long dueNanos, long delayNanos) {}

    private final Shards shards;
    private final CorruptionReports reports;
    private final Keyring keyring;
    private final Optional<StoredCopies> store;
    private final LongSupplier spareBytes;
    private final LongSupplier nanoClock;
    private final ScheduledExecutorService thread;
    private final BackgroundTask task;

    /** In the order of the last attempts, so that the segments take turns. */
    private final Map<DamagedSegment, Retry> retries = new LinkedHashMap<>();

    private volatile Optional<SegmentCopy.Replicas> replicas = Optional.empty();
    private long pauseEndNanos;

    /** @param spareBytes the disk space that a repair may take */
    public SegmentRepairer(
            Shards shards,
            CorruptionReports reports,
            Keyring keyring,
            Optional<ObjectStore> store,
            LongSupplier spareBytes,
            LongSupplier nanoClock,
            ScheduledExecutorService thread) {
        this.shards = shards;
        this.reports = reports;
        this.keyring = keyring;
        this.store = store.map(
                objects -> new StoredCopies(objects, shards.catalog().state().store()));
        this.spareBytes = spareBytes;
        this.nanoClock = nanoClock;
        this.thread = thread;
        this.task = shards.tasks().add("damaged segments are not being repaired");
        this.pauseEndNanos = nanoClock.getAsLong();
    }

    public void start(Optional<SegmentCopy.Replicas> others) {
        replicas = others;
        task.repeat(thread, INTERVAL, this::step);
    }

    @Override
    public CompletableFuture<Void> searchAgain(Collection<Place> records) {
        List<DamagedSegment> segments = records.stream()
                .flatMap(place ->
                        shards
                                .state()
                                .log(place.log())
                                .flatMap(log -> log.damage().findSegment(place.offset()))
                                .stream())
                .distinct()
                .toList();
        segments.forEach(DamagedSegment::beginSearch);
        return segments.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> segments.forEach(this::retryNow), thread);
    }

    private void retryNow(DamagedSegment damaged) {
        retries.remove(damaged);
        attempt(damaged, INTERVAL.toNanos());
    }

    private void step() {
        retries.keySet().removeIf(damaged -> !damaged.isCurrent());
        for (Shard shard : shards.all()) {
            for (DamagedSegment damaged : shard.data().damagedSegments().all()) {
                if (!retries.containsKey(damaged)) {
                    attempt(damaged, INTERVAL.toNanos());
                }
            }
        }
        long startNanos = nanoClock.getAsLong();
        retries.keySet().stream()
                .filter(damaged -> startNanos - pauseEndNanos >= 0 && startNanos - retries.get(damaged).dueNanos >= 0)
                .findFirst()
                .ifPresent(damaged -> {
                    attempt(damaged, Math.min(RETRY_DELAY_MAX.toNanos(), 2 * retries.remove(damaged).delayNanos));
                    long now = nanoClock.getAsLong();
                    if (retries.containsKey(damaged)) {
                        pauseEndNanos = now + Math.min(RETRY_DELAY_MAX.toNanos(), PAUSE_FACTOR * (now - startNanos));
                    }
                });
    }

    private void attempt(DamagedSegment damaged, long delayNanos) {
        task.progressed();
        Optional<SegmentName> name = SegmentName.parse(damaged.file(), shards.state()::topic);
        try {
            if (name.isEmpty()) {
                // A Raft snapshot waits for this outcome, and a running backup can keep the file for hours.
                damaged.unresolved("its topic has been deleted", false);
            } else if (tryRepair(name.get(), damaged)) {
                return;
            }
        } catch (IOException | RuntimeException e) {
            boolean isNews = damaged.outcome().isEmpty() && damaged.isCurrent();
            LOG.log(isNews ? Level.WARNING : Level.DEBUG, "Could not repair " + damaged.finding(), e);
            damaged.unresolved("the repair failed and will be retried: " + e.getMessage(), false);
        }
        retries.put(damaged, new Retry(nanoClock.getAsLong() + delayNanos, delayNanos));
    }

    private boolean tryRepair(SegmentName name, DamagedSegment damaged) throws IOException {
        Shard shard = shards.of(name.topic(), name.log().main().partition());
        if (shard.data().isFrozen()) {
            damaged.unresolved("other copies may have different messages at these offsets", false);
            return false;
        }
        BatchEncryption encryption = new LogEncryption(keyring, shard.state().keys(), name.log());
        boolean wasIncomplete = damaged.missingBytes() > 0;
        new SegmentRepair(damaged, encryption).survey();
        RepairAttempt attempt = new RepairAttempt(damaged, encryption);
        if (wasIncomplete && attempt.isDone()) {
            attempt.sources().add("the deleted file, which was still open");
        }
        if (damaged.outcome().isEmpty() && !damaged.retainedRanges().isEmpty()) {
            CorruptionReports.log(CorruptionReports.describe(name, damaged));
        }
        if (damaged.missingBytes() > Math.max(0, spareBytes.getAsLong())) {
            throw new IOException("it needs %d bytes; free some disk space".formatted(damaged.missingBytes()));
        }
        replicas.ifPresent(others -> attempt.useReplicas(others, shard.number(), name.log()));
        Optional<CompactionState> compaction = shard.state().compactions().find(name.log());
        if (replicas.isPresent() && compaction.isPresent()) {
            // After a restore, all replicas have the same records, but the hold keeps them from getting a clean point.
            boolean isHeld = shard.state().retentionHold().covers(name.topic());
            attempt.useOtherVersions(
                    replicas.get(),
                    shard,
                    name.log(),
                    isHeld ? 0 : compaction.get().horizon());
        }
        store.ifPresent(attempt::useStore);
        if (!attempt.sources().isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "Repaired {0}{1} ({2}) from {3}",
                    attempt.isDone() ? "" : "part of ",
                    damaged.file(),
                    name.describeLog(),
                    String.join(" and ", attempt.sources()));
        }
        if (!attempt.isDone()) {
            damaged.unresolved(describeFailure(attempt), attempt.isComplete());
            return false;
        }
        if (!attempt.sources().isEmpty()) {
            reports.countRepair();
        }
        damaged.resolved();
        return true;
    }

    /** Suggests giving messages up only when every place has answered. */
    private String describeFailure(RepairAttempt attempt) {
        String failures = attempt.failures().isEmpty() ? "" : " (" + String.join("; ", attempt.failures()) + ")";
        // A recovery would take the node out of its cluster.
        String recover = replicas.isPresent() ? "" : "stop the node and run 'mq recover --data-dir DIR --dry-run', or ";
        String advice = attempt.isComplete()
                ? "If there is none, %strim the partition past these offsets, which also deletes all earlier messages"
                        .formatted(recover)
                : "Make the unreachable nodes or the store available, because they may have a copy";
        return "no sound copy was found%s; the search continues. %s".formatted(failures, advice);
    }
}
