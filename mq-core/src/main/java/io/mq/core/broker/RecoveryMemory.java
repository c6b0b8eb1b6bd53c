package io.mq.core.broker;

import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Footprint;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.LeaseCommand;
import io.mq.core.command.LogPosition;
import io.mq.core.command.SettleCommand;
import io.mq.core.command.StateMachine;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.state.Backlogs;
import io.mq.core.state.ShardState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Refuses a start whose queue state does not fit the heap, before the heap runs out: the JVM ends at an {@link
 * OutOfMemoryError}. Such a state was left by version 0.3.0, or with a larger heap.
 *
 * <p>For the one thread that recovers a node's shards, one after the other. Each {@link #guard} is for its shard's journal thread.
 */
final class RecoveryMemory {

    /** The idle server, and the batches that a replay holds. */
    private static final long RESERVED_BYTES = MemoryLimits.RESERVED_BYTES + (16 << 20);

    private static final long MIB = 1 << 20;

    /** What the advice adds, so that the node can also serve the workers that drain its queues. */
    private static final long WORKING_BYTES = 64 * MIB;

    private final long heapBytes;
    private final long allowedBytes;

    /** Of the shards that are recovered. */
    private long recoveredBytes;

    private final List<ShardState> guarded = new CopyOnWriteArrayList<>();

    RecoveryMemory(long heapBytes) {
        this.heapBytes = heapBytes;
        // A small heap is no reason to refuse a small state.
        this.allowedBytes = Math.max(heapBytes - RESERVED_BYTES, heapBytes / 4);
    }

    private static long bytesOf(Footprint footprint) {
        return footprint.used() + footprint.checkpoint();
    }

    /**
     * Looks at a checkpoint page by page, before it is loaded.
     *
     * @throws StartupException {@link StartupFailure#HEAP_TOO_SMALL}
     */
    void requireRoomFor(CheckpointStore store) throws IOException {
        long[] bytes = {recoveredBytes};
        store.scan(Backlogs.PAGES, (key, page) -> bytes[0] += bytesOf(Footprint.ofPage(key.number(), page)));
        if (bytes[0] > allowedBytes) {
            throw tooSmall(bytes[0]);
        }
    }

    /** @throws StartupException {@link StartupFailure#HEAP_TOO_SMALL} */
    JournalSource.Replayed replay(JournalSource journals, LogPosition checkpoint, ShardState state) throws IOException {
        Watched watched = new Watched(state);
        JournalSource.Replayed replayed = journals.replay(checkpoint, watched);
        if (watched.hasStopped) {
            throw tooSmall(watched.bytesMax);
        }
        recoveredBytes = watched.measure();
        return replayed;
    }

    /**
     * For a Raft log, which is applied after the start, and whose leader may have a larger heap. The shard's journal fails with
     * {@link StartupFailure#HEAP_TOO_SMALL} in the log, before the heap runs out.
     */
    StateMachine guard(ShardState state) {
        guarded.add(state);
        return new Guarded(state);
    }

    private static long growthMax(Command<?> command) {
        if (command instanceof LeaseCommand lease) {
            return (long) lease.admission().arrivals().size() * Footprint.MESSAGE_BYTES_MAX;
        }
        return command instanceof SettleCommand settle
                ? settle.verdicts().stream()
                        .filter(verdict -> !verdict.reason().isEmpty())
                        .mapToLong(verdict -> bytesOf(Footprint.ofReason(verdict.reason())))
                        .sum()
                : 0;
    }

    private StartupException tooSmall(long stateBytes) {
        return new StartupException(
                StartupFailure.HEAP_TOO_SMALL,
                ("the stored state of queue groups needs up to %d MiB, and a heap of %d MiB has room for %d; nothing is lost: start"
                                + " Java with -Xmx%dm until workers have settled those messages")
                        .formatted(
                                stateBytes / MIB + 1,
                                heapBytes / MIB,
                                allowedBytes / MIB,
                                MemoryLimits.xmx(RESERVED_BYTES + WORKING_BYTES + stateBytes)));
    }

    /** Applies commands until the state is too large. From then on it only adds up what the rest may need. */
    private final class Watched implements StateMachine {
        private final ShardState state;

        /** As last measured, with the most that later commands can have added. */
        private long bytesMax;

        private long measuredBytes;
        private boolean hasStopped;

        Watched(ShardState state) {
            this.state = state;
            this.measuredBytes = measure();
            this.bytesMax = measuredBytes;
        }

        long measure() {
            return recoveredBytes + bytesOf(state.backlogs().footprint());
        }

        @Override
        public <R> R apply(long index, Command<R> command) {
            if (!hasStopped && bytesMax > Math.max(allowedBytes, measuredBytes + allowedBytes / 64)) {
                measuredBytes = measure();
                bytesMax = measuredBytes;
                hasStopped = measuredBytes > allowedBytes;
            }
            bytesMax += growthMax(command);
            return hasStopped ? null : state.apply(index, command);
        }

        @Override
        public int featureLevel() {
            return state.featureLevel();
        }

        @Override
        public boolean reveal() {
            return state.reveal();
        }
    }

    private final class Guarded implements StateMachine {

        private final ShardState state;

        /** How much this shard may grow before all shards are measured again. */
        private long headroomBytes;

        Guarded(ShardState state) {
            this.state = state;
        }

        @Override
        public <R> R apply(long index, Command<R> command) {
            headroomBytes -= growthMax(command);
            if (headroomBytes < 0) {
                measure();
            }
            return state.apply(index, command);
        }

        private void measure() {
            long bytes = guarded.stream()
                    .mapToLong(shard -> bytesOf(shard.backlogs().footprint()))
                    .sum();
            if (bytes > allowedBytes) {
                // The rest of the log is not known yet, so the advice is an estimate.
                throw tooSmall(2 * bytes);
            }
            headroomBytes = Math.max((allowedBytes - bytes) / guarded.size(), allowedBytes / 64);
        }

        @Override
        public int featureLevel() {
            return state.featureLevel();
        }

        @Override
        public void entryApplied(long index, int crc) {
            state.entryApplied(index, crc);
        }

        @Override
        public boolean reveal() {
            return state.reveal();
        }

        @Override
        public Set<RecordBatch> forceIntoSegments(int bytesMin) {
            return state.forceIntoSegments(bytesMin);
        }
    }
}
