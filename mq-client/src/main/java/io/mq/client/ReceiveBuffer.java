package io.mq.client;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.stream.Stream;

/**
 * Messages from their arrival until the application takes them: the loop puts in, the application's threads take out,
 * each partition in its turn.
 *
 * <p>Safe for use by any thread.
 */
final class ReceiveBuffer {

    private static final Logger LOG = System.getLogger(ReceiveBuffer.class.getName());

    private final ConsumerLock lock;
    private final Assignments assignments;
    private final ReadyLine line;

    ReceiveBuffer(ConsumerLock lock, Assignments assignments, ReadyLine line) {
        this.lock = lock;
        this.assignments = assignments;
        this.line = line;
    }

    // ---- in

    /** @param credit of the stream that has brought them */
    void receive(ReceivedBatches batches, TakenCredit credit) {
        lock.change(() -> {
            AssignedPartition present = assignments.assigned(batches.partition());
            if (present == null || present.revoked || present.generation != batches.generation()) {
                credit.takeInVain(batches);
                return;
            }
            AssignedPartition partition = atItsPlace(present, batches.fromOffset());
            partition.expected = batches.nextOffset();
            if (partition.soughtAway || isTooMuch(partition, batches)) {
                credit.takeInVain(batches);
                return;
            }
            partition.received.addAll(batches.batches());
            partition.receivedBytes += batches.bytes();
            partition.receivedMessages += batches.messages();
            line.enter(partition);
        });
    }

    /**
     * Returns the assignment that the batch belongs to: a new one where the server has gone back because the group was
     * moved.
     */
    private AssignedPartition atItsPlace(AssignedPartition partition, long fromOffset) {
        boolean isMoved = partition.soughtAway ? fromOffset == partition.position : fromOffset < partition.expected;
        return isMoved ? assignments.move(partition, fromOffset) : partition;
    }

    /** Paused partitions may not take all the credit from the others. */
    private boolean isTooMuch(AssignedPartition partition, ReceivedBatches batches) {
        boolean isTooMuch = partition.hasHole
                || (partition.paused && !mayPausedKeep(partition.credit, batches.messages(), batches.bytes()));
        partition.hasHole = isTooMuch;
        return isTooMuch;
    }

    /** Whether the paused partitions of a stream may keep what they have, and so much more. */
    private boolean mayPausedKeep(TakenCredit credit, long moreMessages, long moreBytes) {
        List<AssignedPartition> paused =
                sharing(credit).filter(partition -> partition.paused).toList();
        return credit.canSpare(
                moreMessages
                        + paused.stream()
                                .mapToLong(partition -> partition.receivedMessages)
                                .sum(),
                moreBytes
                        + paused.stream()
                                .mapToLong(partition -> partition.receivedBytes)
                                .sum());
    }

    private Stream<AssignedPartition> sharing(TakenCredit credit) {
        return assignments.all().stream().filter(partition -> partition.credit == credit);
    }

    /** Drops what partitions had received before they were paused, where others of this one's stream need the credit. */
    void makeRoomBeside(TopicPartition name) {
        lock.run(() -> assignments.reading(name).ifPresent(partition -> makeRoom(partition.credit)));
    }

    private void makeRoom(TakenCredit credit) {
        if (mayPausedKeep(credit, 0, 0) || sharing(credit).allMatch(partition -> partition.paused)) {
            return;
        }
        sharing(credit)
                .filter(partition -> partition.paused && !partition.received.isEmpty())
                .forEach(partition -> {
                    credit.takeInVain(partition);
                    partition.hasHole = true;
                });
    }

    // ---- out

    /**
     * Takes the next messages of the next partition that has some, at the most so many; a batch or a part of it.
     *
     * @return null where there are none
     * @throws MqException where the bytes are not what was stored
     */
    ConsumedBatch take(int messagesMax) {
        AssignedPartition next = lock.get(line::poll);
        while (next != null) {
            AssignedPartition partition = next;
            ConsumedBatch taken = take(partition, messagesMax);
            lock.run(() -> line.enter(partition));
            if (taken != null) {
                return taken;
            }
            next = lock.get(line::poll);
        }
        return null;
    }

    /** A batch that is about to be handed out: opened before, or as it was received. */
    private record Next(ConsumedBatch opened, RecordBatch received, long position) {}

    /**
     * Takes the next messages of this partition; by one thread at a time.
     *
     * @return null where there are none
     * @throws MqException where the bytes are not what was stored
     */
    ConsumedBatch take(AssignedPartition partition, int messagesMax) {
        Next next = lock.get(() -> next(partition));
        while (next != null) {
            // Outside the lock: to check and to restore it takes a while, and the loop has more to put in.
            ConsumedBatch opened = next.opened() == null ? open(partition, next) : next.opened();
            ConsumedBatch taken = opened == null ? null : lock.get(() -> handOut(partition, opened, messagesMax));
            if (taken != null) {
                return taken;
            }
            next = lock.get(() -> next(partition));
        }
        return null;
    }

    private Next next(AssignedPartition partition) {
        while (partition.hasMessages() && assignments.isKnown(partition)) {
            if (partition.current != null) {
                return new Next(partition.current, null, partition.position);
            }
            RecordBatch received = partition.received.remove();
            partition.receivedBytes -= received.sizeInBytes();
            partition.receivedMessages -= received.count();
            partition.credit.take(received);
            // Batches that end below the position were handed out before the stream broke.
            if (received.nextOffset() > partition.position) {
                return new Next(null, received, partition.position);
            }
        }
        return null;
    }

    /** @return null where it holds no messages, and is passed over */
    private ConsumedBatch open(AssignedPartition partition, Next next) {
        try {
            return ConsumedBatch.open(partition.partition, next.received(), next.position());
        } catch (MqException e) {
            // What comes behind it must not be handed out before it.
            lock.run(() -> {
                partition.credit.takeInVain(partition);
                partition.hasHole = true;
            });
            throw e;
        } catch (InvalidBatchException e) {
            LOG.log(
                    Level.WARNING,
                    "Offsets {0} to {1} of {2} are passed over: what their producer sent cannot be read: {3}",
                    next.received().baseOffset(),
                    next.received().nextOffset() - 1,
                    partition.partition,
                    e.getMessage());
            lock.run(() -> partition.passOver(next.received().nextOffset()));
            return null;
        }
    }

    private ConsumedBatch handOut(AssignedPartition partition, ConsumedBatch opened, int messagesMax) {
        if (partition.revoked || !assignments.isKnown(partition)) {
            return null;
        }
        long from = Math.max(partition.position, opened.offset());
        long to = Math.min(opened.nextOffset(), from + messagesMax);
        partition.position = to;
        partition.current = to == opened.nextOffset() ? null : opened;
        return opened.part(from, to);
    }
}
