package io.mq.core.command.queue;

import io.mq.batch.RecordBatch;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.MetadataCost;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.RetryPolicy;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Leases a queue's messages to workers.
 *
 * <p>The command first brings the queue up to date: it adds the new messages in {@code admission}, and ends the leases
 * and retry delays that have expired. Then it leases ready messages, and returns one list of messages for each
 * {@link LeaseDemand}. If {@code demands} is empty, only the first step happens.
 *
 * @param resumedAt the end of a recent outage in which workers could not renew, or 0. Leases from before it are extended.
 */
public record LeaseCommand(
        QueueId queue, long now, RetryPolicy retries, Admission admission, List<LeaseDemand> demands, long resumedAt)
        implements Command<List<List<LeaseCommand.Granted>>> {

    public LeaseCommand(QueueId queue, long now, RetryPolicy retries, Admission admission, List<LeaseDemand> demands) {
        this(queue, now, retries, admission, demands, 0);
    }

    /**
     * The new messages to add to the queue, from one offset range of the log. The command carries their metadata, so
     * that applying it needs no disk read. Offsets that were already added to the queue are ignored, unless they
     * were added as {@linkplain Arrival#unreadable unreadable}.
     *
     * @param to the end of the range, exclusive
     * @param arrivals the messages in the range that pass the group's filter
     * @param assumedBatches the {@linkplain RecordBatch#fingerprintAt fingerprints} of the batches in the range that were
     *     still on their way to the log. The command does nothing unless they have arrived at the assumed offsets.
     */
    public record Admission(long from, long to, List<Arrival> arrivals, List<Long> assumedBatches) {

        public static final Admission NONE = new Admission(0, 0, List.of());

        public Admission(long from, long to, List<Arrival> arrivals) {
            this(from, to, arrivals, List.of());
        }
    }

    /**
     * The metadata of a message that enters the queue.
     *
     * @param key a digest of the message's key, or 0 if it has no key
     * @param ttlMillis the message's time to live, 0 if it has no TTL, or negative if it arrived expired
     */
    public record Arrival(long offset, long key, int bytes, long appendedAt, long ttlMillis) {
        /**
         * Returns one arrival for a range of messages that cannot be read. Their negated number takes the place of the
         * size.
         */
        public static Arrival unreadable(long offset, long end, long appendedAt) {
            return new Arrival(offset, 0, (int) -Math.min(end - offset, Integer.MAX_VALUE), appendedAt, 0);
        }

        public boolean isUnreadable() {
            return bytes < 0;
        }

        /** Returns the offset after this message or range. */
        public long end() {
            return offset + Math.max(1, -bytes);
        }

        void pack(Packer out) {
            out.add(offset).add(key).add(bytes).add(appendedAt).add(ttlMillis);
        }

        static Arrival unpack(Unpacker in) {
            return new Arrival(in.nextLong(), in.nextLong(), in.nextInt(), in.nextLong(), in.nextLong());
        }
    }

    /**
     * The identity, holder and duration of a lease.
     *
     * @param id a random number that forms the lease token together with the message's offset
     * @param memberId a random number shared by all leases of one worker stream
     * @param deadline when the group's time limit ends the lease despite renewals
     */
    public record Lease(long id, long memberId, String consumerId, long millis, long deadline) {
        public static final long NO_DEADLINE = Long.MAX_VALUE;

        /** Replaces a deadline that has ended its lease. It is in the past by any clock. */
        private static final long REACHED = -1;

        public Lease(long id, long memberId, String consumerId, long millis) {
            this(id, memberId, consumerId, millis, NO_DEADLINE);
        }

        public boolean hasDeadline() {
            return deadline != NO_DEADLINE;
        }

        public Lease endedByTimeLimit() {
            return new Lease(id, memberId, consumerId, millis, REACHED);
        }

        public boolean isEndedByTimeLimit() {
            return deadline == REACHED;
        }

        /** A negated duration announces a deadline, because mq 0.6.0 reads this layout in commands and checkpoints. */
        public void pack(Packer out) {
            out.add(id).add(memberId).add(consumerId);
            if (hasDeadline()) {
                out.add(-millis).add(deadline);
            } else {
                out.add(millis);
            }
        }

        public static Lease unpack(Unpacker in) {
            Lease read = new Lease(in.nextLong(), in.nextLong(), in.nextText(), in.nextLong());
            return read.millis < 0
                    ? new Lease(read.id, read.memberId, read.consumerId, -read.millis, in.nextLong())
                    : read;
        }
    }

    /**
     * A group member's request for messages.
     *
     * @param held the number of messages already leased to the member
     * @param isNewBatch whether these messages start a new delivery batch; if so, the first message may exceed
     *     {@code bytesMax}
     * @param takesKeyRuns whether the member may lease several messages with the same key at once
     * @param choices the messages to lease, in order, as far as they are still available; empty for the oldest ready
     *     messages
     */
    public record LeaseDemand(
            Lease lease,
            int messagesMax,
            int bytesMax,
            int held,
            boolean isNewBatch,
            boolean takesKeyRuns,
            List<Choice> choices) {
        public LeaseDemand(
                Lease lease, int messagesMax, int bytesMax, int held, boolean isNewBatch, boolean takesKeyRuns) {
            this(lease, messagesMax, bytesMax, held, isNewBatch, takesKeyRuns, List.of());
        }

        /** Returns the most messages that the demand can get. */
        public int count() {
            return choices.isEmpty() ? messagesMax : choices.size();
        }

        public LeaseDemand of(List<Choice> chosen) {
            return new LeaseDemand(lease, messagesMax, bytesMax, held, isNewBatch, takesKeyRuns, chosen);
        }
    }

    /**
     * A message that the dispatcher has chosen for a member.
     *
     * @param predecessor the offset of the previous message with the same key, or {@link #NO_PREDECESSOR}. A blocked
     *     message is leased only if the member holds its predecessor.
     */
    public record Choice(long offset, long predecessor) {
        public static final long NO_PREDECESSOR = -1;
    }

    /**
     * A message that has been leased to a member.
     *
     * @param content the location of the message's record
     * @param heldMax the maximum number of unsettled messages that the member may have while this message is leased to
     *     it. The limit drops each time a lease on this message expires, to isolate a poison message that crashes its
     *     worker.
     * @param isAlone whether the message must be delivered in a batch of its own
     */
    public record Granted(
            long offset, Place content, int bytes, long appendedAt, int attempt, int heldMax, boolean isAlone) {}

    @Override
    public CommandType type() {
        return CommandType.LEASE;
    }

    @Override
    public CommandTraits traits() {
        return traitsOfAdmitting(admission.arrivals);
    }

    static CommandTraits traitsOfAdmitting(List<Arrival> arrivals) {
        return new CommandTraits(
                List.of(),
                MetadataCost.NONE,
                costs -> costs.ofMessages(arrivals.size()),
                Reserve.ALWAYS,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        retries.pack(out.add(queue).add(now));
        out.add(admission.from).add(admission.to);
        out.add(admission.arrivals.size());
        for (Arrival each : admission.arrivals) {
            each.pack(out);
        }
        out.addAll(demands, demand -> {
            demand.lease.pack(out);
            out.add(demand.messagesMax)
                    .add(demand.bytesMax)
                    .add(demand.held)
                    .add(demand.isNewBatch)
                    .add(demand.takesKeyRuns);
        });
        demands.forEach(demand ->
                out.addAll(demand.choices, each -> out.add(each.offset).add(each.predecessor)));
        out.add(resumedAt).addAll(admission.assumedBatches, fingerprint -> out.add(fingerprint.longValue()));
    }

    public static LeaseCommand unpack(Unpacker in) {
        return unpack(in, () -> in.nextList(() -> new Choice(in.nextLong(), in.nextLong())));
    }

    /** @param choices reads the choices of one demand */
    public static LeaseCommand unpack(Unpacker in, Supplier<List<Choice>> choices) {
        QueueId queue = in.nextQueue();
        long now = in.nextLong();
        RetryPolicy retries = RetryPolicy.unpack(in);
        long from = in.nextLong();
        long to = in.nextLong();
        List<Arrival> arrivals = in.nextList(() -> Arrival.unpack(in));
        List<LeaseDemand> demands = in.nextList(() -> new LeaseDemand(
                Lease.unpack(in), in.nextInt(), in.nextInt(), in.nextInt(), in.nextFlag(), in.nextFlag()));
        demands.replaceAll(demand -> demand.of(choices.get()));
        // mq 0.6.0 leaves out the last two fields where it can.
        long resumedAt = in.hasNext() ? in.nextLong() : 0;
        List<Long> assumedBatches = in.hasNext() ? in.nextList(in::nextLong) : List.of();
        return new LeaseCommand(
                queue, now, retries, new Admission(from, to, arrivals, assumedBatches), demands, resumedAt);
    }
}
