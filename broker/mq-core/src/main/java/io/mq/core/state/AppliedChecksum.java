package io.mq.core.state;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.command.log.AdvanceLogStartCommand.Advanced;
import io.mq.core.command.log.AppendCommand.Appended;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.transaction.TransactionResult;
import io.mq.core.command.transaction.TransactionResult.CommittedBatch;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableChanges;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A running checksum of the Raft log entries that a replica has applied, and of their commands' results. Replicas with
 * the same checksum at an index have applied the same entries with the same results. Once two checksums differ, they
 * stay different.
 *
 * <p>The checksum starts at the entry that raises the shard to {@link FeatureLevels#RELEASE_0_4}. If the shard reached
 * that level before it became part of a cluster, the checksum starts at the first entry. The checksum is saved in
 * checkpoints and snapshots. Nodes of different versions compare their checksums, so the inputs may change only with a
 * new feature level.
 *
 * <p>Modified only by the state machine thread. Any thread may call {@link #samples}.
 */
public final class AppliedChecksum implements StatePart {

    public static final StateTable<SingleRow.Key, Long> TABLE = StateTable.singleNumber("applied_checksum");

    /**
     * A replica remembers its checksum once per this many entries. Replicas are rarely at the same index at the same
     * time, so they compare these samples, which all replicas take at the same indexes.
     */
    private static final int SAMPLE_ENTRIES = 64;

    /**
     * The number of checksum samples that a replica keeps. Two replicas have a sample in common as long as they are
     * fewer than 32,768 entries apart. Sending all samples to another node takes 8 KiB.
     */
    public static final int SAMPLES_MAX = 512;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final FeatureLevel level;
    private final TableChanges<SingleRow.Key, Long> changes = new TableChanges<>();

    /** The sampled checksums, by entry index. Guarded by {@code this}. */
    private final NavigableMap<Long, Long> samples = new TreeMap<>();

    /** The index of the last entry included in the checksum, or 0 if there is none. Guarded by {@code this}. */
    private long index;

    /** Guarded by {@code this}. */
    private long checksum;

    /** A hash of the command results of the entry being applied. Reset after each entry and at each checkpoint. */
    private long resultsHash;

    private boolean hasChanged;

    AppliedChecksum(FeatureLevel level) {
        this.level = level;
    }

    /**
     * Returns the latest checksum and the earlier samples, by entry index. Empty if the checksum has not started yet.
     */
    public synchronized NavigableMap<Long, Long> samples() {
        NavigableMap<Long, Long> all = new TreeMap<>(samples);
        if (index > 0) {
            all.put(index, checksum);
        }
        return all;
    }

    /**
     * Mixes the offsets, counts and states in a command's result into the hash. Avoids {@code hashCode()}, which
     * differs between JVMs for records and enums.
     */
    void addResult(Object result) {
        switch (result) {
            case Appended appended -> resultsHash = mix(resultsHash, appended.baseOffset());
            case Granted granted -> resultsHash = mix(mix(resultsHash, granted.offset()), granted.attempt());
            case TransactionResult transaction -> {
                addResult(transaction.status());
                transaction.batches().forEach(batch -> addResult(batch.baseOffset()));
            }
            case Optional<?> optional -> addResult(optional.orElse(null));
            case Enum<?> constant ->
                resultsHash = mix(resultsHash, constant.name().hashCode());
            case List<?> list -> {
                // Tested late, because a failed test for an interface is slow.
                resultsHash = mix(resultsHash, list.size());
                for (Object element : list) {
                    addResult(element);
                }
            }
            case null, default -> resultsHash = mix(resultsHash, numberOf(result));
        }
    }

    private static long numberOf(Object result) {
        return switch (result) {
            case Number number -> number.longValue();
            case Boolean flag -> flag ? 1 : 0;
            case Committed committed -> committed.offset();
            case Advanced advanced -> advanced.logStart();
            case CommittedBatch batch -> batch.baseOffset();
            case null, default -> 0;
        };
    }

    void addRejection() {
        resultsHash = mix(resultsHash, -1);
    }

    /** Mixes an applied entry's index, its CRC and its commands' results into the checksum. */
    synchronized void entryApplied(long entryIndex, int crc) {
        if (level.level() >= FeatureLevels.RELEASE_0_4) {
            checksum = mix(mix(mix(checksum, entryIndex), crc), resultsHash);
            if (entryIndex / SAMPLE_ENTRIES != index / SAMPLE_ENTRIES) {
                samples.put(entryIndex, checksum);
            }
            if (samples.size() >= SAMPLES_MAX) {
                samples.pollFirstEntry();
            }
            index = entryIndex;
            hasChanged = true;
        }
        resultsHash = 0;
    }

    /**
     * Mixes a value into a hash. The function is injective in each argument, so two checksums that differ still differ
     * after the same entries are applied.
     */
    private static long mix(long sum, long value) {
        return Long.rotateLeft((sum + value + 1) * MULTIPLIER, 29);
    }

    @Override
    public synchronized void load(StateImage image) {
        index = image.row(TABLE).isEmpty() ? 0 : image.applied().index();
        checksum = image.row(TABLE).orElse(0L);
    }

    @Override
    public synchronized void takeChanges(StateDelta.Builder delta) {
        if (hasChanged) {
            changes.put(SingleRow.Key.ONLY, checksum);
        }
        delta.add(TABLE, changes.take());
        hasChanged = false;
        // Discard the results of commands that were applied outside a Raft entry, because other replicas do not have
        // them. Such results arise when a single node replays its local journal before it forms a cluster.
        resultsHash = 0;
    }

    @Override
    public synchronized void clear() {
        samples.clear();
        index = 0;
        hasChanged = false;
    }

    @Override
    public void removeTopic(Topic topic) {
        // The checksum holds no per-topic state.
    }
}
