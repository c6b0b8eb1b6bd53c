package io.mq.client.internal.worker;

import io.mq.client.MessagePlace;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Keeps a worker from running a message twice at once, or again after it has succeeded. A redelivery <em>joins</em> the
 * earlier job and gets its result. It also joins a job that has been told to stop, and is released when that ends. A
 * listener that never ends thus takes only one slot, and the time limit uses up the attempts of its message.
 *
 * <p>Confined to the event loop.
 */
final class Redeliveries {

    /** Bounds the payloads that {@link #refusedAcks} retains. A forgotten job merely runs again. */
    private static final int REFUSED_ACKS_MAX = 100;

    private record RefusedAck(Job job, long untilNanos) {}

    private final HeldLeases leases;

    /** The highest offset received from each partition. Messages above it are new, and need no lookup. */
    private final Map<Integer, long[]> highestOffsets = new HashMap<>();

    /** Jobs whose ack came too late, by message id. The newer lease may be on its way to this worker. */
    private final SequencedMap<String, RefusedAck> refusedAcks = new LinkedHashMap<>();

    Redeliveries(HeldLeases leases) {
        this.leases = leases;
    }

    /** Sets {@link Lease#earlier} for the leases of one response, and drops the unstarted leases that they replace. */
    void match(List<Lease> arrived) {
        Map<MessagePlace, Lease> candidates = new HashMap<>();
        LongSummaryStatistics offsets = new LongSummaryStatistics();
        int partition = -1;
        long[] highest = null;
        for (Lease lease : arrived) {
            if (lease.message.partition() != partition) {
                partition = lease.message.partition();
                highest = highestOffsets.computeIfAbsent(partition, unseen -> new long[] {-1});
            }
            if (lease.message.offset() > highest[0]) {
                highest[0] = lease.message.offset();
            } else {
                candidates.put(lease.message.place(), lease);
                offsets.accept(lease.message.offset());
                lease.earlier = takeRefusedAck(lease);
            }
        }
        if (candidates.isEmpty()) {
            return;
        }
        for (Lease old : leases.all()) {
            long offset = old.message.offset();
            Lease again =
                    offset < offsets.getMin() || offset > offsets.getMax() ? null : candidates.get(old.message.place());
            if (again != null && !again.equals(old) && again.message.messageId().equals(old.message.messageId())) {
                leases.dropFrom(old);
                if (old.wasStarted()) {
                    again.earlier = old.job;
                    old.refused();
                }
            }
        }
    }

    /** Remembers a successful job for one lease duration. */
    void onAckRefused(Lease lease) {
        long until = System.nanoTime() + lease.response.leaseDuration().toNanos();
        refusedAcks.put(lease.message.messageId(), new RefusedAck(lease.job, until));
        if (refusedAcks.size() > REFUSED_ACKS_MAX) {
            refusedAcks.pollFirstEntry();
        }
    }

    /** A seek or a redrive resets the attempts, and asks for the message to run again. */
    private Job takeRefusedAck(Lease again) {
        RefusedAck refused = refusedAcks.isEmpty() ? null : refusedAcks.remove(again.message.messageId());
        boolean applies = refused != null
                && again.response.arrivedNanos() - refused.untilNanos < 0
                && again.message.attempt() > refused.job.lease().message.attempt();
        return applies ? refused.job : null;
    }

    /**
     * Joins the leading leases of a key run to their earlier jobs.
     *
     * @param head the lease whose turn has come, or null
     * @return the lease to pass to the listener now, or null if the run is over or waits for a job
     */
    Lease admit(Lease head) {
        Lease next = head;
        while (next != null && next.earlier != null && isJoinable(next.earlier)) {
            Job job = next.earlier;
            if (!leases.tryJoin(job, next) || !job.isFinished) {
                return null;
            }
            leases.settle(next, Lease.ACK);
            next = next.successor;
        }
        // Once a message runs again, the later ones with its key must too, so that they take effect in order.
        for (Lease lease = next; lease != null; lease = lease.successor) {
            if (lease.earlier != null && !lease.earlier.isFinished) {
                lease.earlier.waiting = next;
                return null;
            }
            lease.earlier = null;
        }
        return next;
    }

    private static boolean isJoinable(Job job) {
        if (job.isFinished) {
            return job.lease().hasAck();
        }
        // The redelivery of a transacted message shows that its prepared transaction was rolled back.
        return !job.first.isTransacted();
    }
}
