package io.mq.core.state;

import io.mq.core.command.AdvanceLogStartCommand.Advanced;
import io.mq.core.command.AppendCommand.Appended;
import io.mq.core.command.CommitOffsetCommand.Committed;
import io.mq.core.command.LeaseCommand.Granted;
import io.mq.core.command.Levels;
import io.mq.core.message.Topic;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A running checksum of the Raft log entries that a replica has applied, and of what their commands answered. Replicas
 * that agree on it at an index have applied the same up to there; once they differ, they differ for good.
 *
 * <p>It begins with the entry that raises the shard to {@link Levels#RELEASE_0_4}, or with the first entry of a shard that
 * had this level as a single node, and is part of checkpoints and snapshots. Nodes of different versions compare it, so what
 * goes into it may change only with a feature level.
 *
 * <p>Changed by the state's thread; any thread may read the {@link #samples}.
 */
public final class AppliedChecksum implements StatePart {

    private static final String NUMBER = "applied_checksum";

    /** Replicas take checkpoints at different indexes, so each keeps a sample for the same ones: one in so many. */
    private static final int SAMPLE_ENTRIES = 64;

    /** Replicas can be compared while they are less than 32,768 entries apart; that is 8 KiB in a message. */
    public static final int SAMPLES_MAX = 512;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final FeatureLevel level;

    /** Guarded by {@code this}. Checksums by index. */
    private final NavigableMap<Long, Long> samples = new TreeMap<>();

    /** Guarded by {@code this}. Of the last entry in the checksum; 0 before the first. */
    private long index;

    /** Guarded by {@code this}. */
    private long checksum;

    /** Of the answers since the last entry or checkpoint. */
    private long answers;

    private boolean hasChanged;

    AppliedChecksum(FeatureLevel level) {
        this.level = level;
    }

    /** The latest checksum and some earlier ones, by index; empty before the checksum has begun. */
    public synchronized NavigableMap<Long, Long> samples() {
        NavigableMap<Long, Long> all = new TreeMap<>(samples);
        if (index > 0) {
            all.put(index, checksum);
        }
        return all;
    }

    /** Adds the offsets, counts and states in a command's answer. Hash codes of records and enums differ between JVMs. */
    void answered(Object answer) {
        if (answer instanceof Appended appended) {
            answers = mix(answers, appended.baseOffset());
        } else if (answer instanceof Granted granted) {
            answers = mix(mix(answers, granted.offset()), granted.attempt());
        } else if (answer instanceof List<?> list) {
            answers = mix(answers, list.size());
            list.forEach(this::answered);
        } else if (answer instanceof Optional<?> optional) {
            answered(optional.orElse(null));
        } else {
            answers = mix(answers, numberOf(answer));
        }
    }

    private static long numberOf(Object answer) {
        if (answer instanceof Number number) {
            return number.longValue();
        } else if (answer instanceof Boolean flag) {
            return flag ? 1 : 0;
        } else if (answer instanceof Committed committed) {
            return committed.offset();
        } else if (answer instanceof Advanced advanced) {
            return advanced.logStart();
        }
        return answer instanceof Enum<?> constant ? constant.name().hashCode() : 0;
    }

    void refused() {
        answers = mix(answers, -1);
    }

    /** As {@link ShardState#entryApplied}. */
    synchronized void entryApplied(long entryIndex, int crc) {
        if (level.level() >= Levels.RELEASE_0_4) {
            checksum = mix(mix(mix(checksum, entryIndex), crc), answers);
            if (entryIndex / SAMPLE_ENTRIES != index / SAMPLE_ENTRIES) {
                samples.put(entryIndex, checksum);
            }
            if (samples.size() >= SAMPLES_MAX) {
                samples.pollFirstEntry();
            }
            index = entryIndex;
            hasChanged = true;
        }
        answers = 0;
    }

    /** One-to-one in each argument, so that equal entries never make different checksums equal again. */
    private static long mix(long sum, long value) {
        return Long.rotateLeft((sum + value + 1) * MULTIPLIER, 29);
    }

    @Override
    public void addRules(Rules rules) {
        // Every entry changes it, and no command does.
    }

    @Override
    public synchronized void load(StateImage image) {
        Long saved = image.rows(FeatureLevel.NUMBERS).get(NUMBER);
        index = saved == null ? 0 : image.applied().index();
        checksum = saved == null ? 0 : saved;
    }

    @Override
    public synchronized void takeChanges(StateDelta.Builder delta) {
        if (hasChanged) {
            level.keep(NUMBER, checksum);
        }
        hasChanged = false;
        // What a single node replays before it forms a cluster is in no entry.
        answers = 0;
    }

    @Override
    public synchronized void clear() {
        samples.clear();
        index = 0;
        hasChanged = false;
    }

    @Override
    public void removeTopic(Topic topic) {
        // Topics have no part in it.
    }
}
