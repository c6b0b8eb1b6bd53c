package io.mq.client.internal.consumer;

import io.mq.client.ConsumerConfig;
import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.mq.client.internal.consumer.AssignmentEvent.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Tracks the partitions that are assigned to a consumer, and remembers them when the consumer's stream disconnects.
 * Also queues the events for the {@code RebalanceListener}.
 *
 * <p>Thread-safe, except for the methods that require the caller to hold the lock.
 */
public final class Assignments {

    private final ConsumerConfig config;
    private final ConsumerLock lock;
    private final ReadyPartitions readyQueue;

    private final Map<TopicPartition, AssignedPartition> assigned = new HashMap<>();

    /**
     * The partitions that the consumer owned when its stream disconnected. They stay here until the server assigns them
     * again or they are declared lost.
     */
    private final Map<TopicPartition, AssignedPartition> suspended = new HashMap<>();

    private final Queue<AssignmentEvent> events = new ArrayDeque<>();

    private MqException closed;

    public Assignments(ConsumerConfig config, ConsumerLock lock, ReadyPartitions readyQueue) {
        this.config = config;
        this.lock = lock;
        this.readyQueue = readyQueue;
    }

    // ---- events from the server

    /**
     * Records that the server has assigned a partition to this consumer.
     *
     * @param credit the credit tracker of the stream on which the partition's messages will arrive
     * @return true if the consumer continues an assignment that it had before a disconnect. The caller must then resend
     *     the pending commits.
     */
    boolean assign(TopicPartition name, long generation, long offset, CreditTracker credit) {
        boolean[] continued = new boolean[1];
        lock.change(() -> {
            AssignedPartition before = suspended.remove(name);
            continued[0] = before != null && (config.group().isEmpty() || before.isContinuedBy(generation, offset));
            AssignedPartition assignment;
            if (continued[0]) {
                assignment = before;
                before.resume(generation, offset);
            } else {
                assignment = newAssignment(name, generation, offset);
                if (before != null) {
                    events.add(new AssignmentEvent(Change.LOST, before));
                }
                if (!assignment.announced) {
                    events.add(new AssignmentEvent(Change.ASSIGNED, assignment));
                }
            }
            assignment.credit = credit;
            assigned.put(name, assignment);
            readyQueue.enqueue(assignment);
        });
        return continued[0];
    }

    private AssignedPartition newAssignment(TopicPartition name, long generation, long offset) {
        AssignedPartition assignment = assigned.get(name);
        if (assignment == null || assignment.revoked) {
            return new AssignedPartition(name, generation, offset);
        }
        // The server assigned a partition that this consumer already owns, which means that a seek changed the group's
        // offset. The owner is unchanged, so the rebalance listener is not notified.
        AssignedPartition moved = move(assignment, offset);
        moved.generation = generation;
        return moved;
    }

    void revoke(TopicPartition name, long generation) {
        lock.change(() -> {
            AssignedPartition partition = assigned.get(name);
            if (partition != null && partition.generation == generation && !partition.revoked) {
                partition.revoked = true;
                partition.credit.discard(partition);
                events.add(new AssignmentEvent(Change.REVOKED, partition));
            }
        });
    }

    /**
     * Suspends all partitions, because the stream was lost. Their buffered batches are dropped, but their positions are
     * kept, so that reading can resume if the server assigns the partitions to this consumer again.
     */
    void suspend() {
        lock.change(() -> {
            for (AssignedPartition partition : assigned.values()) {
                partition.dropReceived();
                partition.needsRefetch = false;
                if (!partition.revoked) {
                    suspended.put(partition.partition, partition);
                }
            }
            assigned.clear();
        });
    }

    /**
     * Suspends one partition while its stream stays open. The partition's position is kept in case it is assigned
     * again.
     */
    void suspend(TopicPartition name) {
        lock.change(() -> findActive(name).ifPresent(partition -> {
            partition.credit.discard(partition);
            partition.needsRefetch = false;
            suspended.put(name, assigned.remove(name));
        }));
    }

    /**
     * Reports all suspended partitions as lost, and returns them. Called when it is clear that the server has not
     * assigned them to this consumer again.
     */
    List<AssignedPartition> markSuspendedLost() {
        List<AssignedPartition> lost = new ArrayList<>();
        if (lock.get(suspended::isEmpty)) {
            return lost;
        }
        lock.change(() -> {
            lost.addAll(suspended.values());
            lost.forEach(partition -> events.add(new AssignmentEvent(Change.LOST, partition)));
            suspended.clear();
        });
        return lost;
    }

    // ---- events for the application

    public AssignmentEvent pollEvent() {
        return lock.get(events::poll);
    }

    /** Records that the rebalance listener has been notified of the assignment, so message delivery can start. */
    void announce(AssignedPartition partition) {
        lock.change(() -> {
            partition.announced = true;
            readyQueue.enqueue(partition);
        });
    }

    /** Sets a callback that runs outside the lock whenever new events or messages may be available. */
    void onChange(Runnable listener) {
        lock.onChange(listener);
    }

    /** Waits until an event or a message is available, or the consumer is closed. Returns the remaining nanoseconds. */
    public long awaitChange(long nanos) throws InterruptedException {
        return lock.await(() -> closed != null || !events.isEmpty() || !readyQueue.isEmpty(), nanos);
    }

    void close(MqException why) {
        lock.change(() -> closed = closed == null ? why : closed);
    }

    /**
     * Checks that the consumer is still usable.
     *
     * @throws MqException if the consumer is closed or has failed
     */
    public void requireOpen() {
        MqException why = lock.get(() -> closed);
        if (why != null) {
            throw why;
        }
    }

    // ---- the application's progress

    /** Marks all messages that were delivered to the application as processed. */
    public void markDeliveredProcessed() {
        lock.run(() -> all().forEach(partition -> partition.processed = partition.position));
    }

    /**
     * Marks the partition's messages below {@code nextOffset} as processed.
     *
     * @return whether delivery may continue, which is false if the assignment was revoked or replaced
     */
    boolean processed(AssignedPartition partition, long nextOffset) {
        return lock.get(() -> {
            partition.processed = nextOffset;
            return !partition.revoked && isKnown(partition);
        });
    }

    /** Removes a partition that the consumer has released. */
    void forget(AssignedPartition partition) {
        lock.run(() -> assigned.remove(partition.partition, partition));
    }

    /**
     * Pauses or resumes a partition.
     *
     * @return true if the partition was resumed, and the caller must refetch batches that the consumer has dropped
     */
    public boolean setPaused(TopicPartition name, boolean paused) {
        boolean[] mustRefetch = new boolean[1];
        lock.change(() -> find(name).ifPresent(partition -> {
            partition.paused = paused;
            mustRefetch[0] = !paused && partition.needsRefetch;
            readyQueue.enqueue(partition);
        }));
        return mustRefetch[0];
    }

    /**
     * Gives up a partition and reports it as lost. The caller must restart the stream, so that the server assigns the
     * partition again at its committed offset.
     */
    void abandon(AssignedPartition partition) {
        lock.change(() -> {
            if (assigned.remove(partition.partition, partition) || suspended.remove(partition.partition, partition)) {
                events.add(new AssignmentEvent(Change.LOST, partition));
            }
        });
    }

    // ---- seeks

    /**
     * Moves a partition to the offset of a completed seek, and discards the batches received before the seek.
     *
     * @param before the assignment at the time when the seek was requested
     * @return true if the server has not yet started sending from the new offset
     */
    public boolean applySeek(AssignedPartition before, long offset) {
        return lock.get(() -> {
            if (assigned.get(before.partition) != before || before.revoked) {
                return false;
            }
            AssignedPartition moved = move(before, offset);
            moved.expected = before.expected;
            moved.seekPending = true;
            return true;
        });
    }

    public boolean isSeekPending(TopicPartition name) {
        return lock.get(() -> find(name).map(partition -> partition.seekPending).orElse(false));
    }

    /** Replaces the assignment with a copy that starts at {@code offset}. The caller must hold the lock. */
    AssignedPartition move(AssignedPartition partition, long offset) {
        partition.credit.discard(partition);
        AssignedPartition moved = partition.movedTo(offset);
        assigned.put(partition.partition, moved);
        return moved;
    }

    // ---- lookups

    /** Returns the partition's assignment, or null if it is unassigned or suspended. The caller must hold the lock. */
    AssignedPartition assigned(TopicPartition name) {
        return assigned.get(name);
    }

    /** Returns whether this assignment has been neither replaced nor removed. The caller must hold the lock. */
    boolean isKnown(AssignedPartition partition) {
        return assigned.get(partition.partition) == partition || suspended.get(partition.partition) == partition;
    }

    boolean isSuspended(TopicPartition name) {
        return lock.get(() -> suspended.containsKey(name));
    }

    /** Returns the partition's assignment, unless it is suspended or revoked. */
    Optional<AssignedPartition> findActive(TopicPartition name) {
        return lock.get(() -> Optional.ofNullable(assigned.get(name)).filter(partition -> !partition.revoked));
    }

    public Optional<AssignedPartition> find(TopicPartition name) {
        return lock.get(
                () -> Optional.ofNullable(assigned.get(name)).or(() -> Optional.ofNullable(suspended.get(name))));
    }

    public List<AssignedPartition> all() {
        return lock.get(() -> {
            List<AssignedPartition> all = new ArrayList<>(assigned.values());
            all.addAll(suspended.values());
            return all;
        });
    }
}
