package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Unpacker;
import java.util.List;

/**
 * Takes messages into a queue, ends the leases and delays that have run out, and leases what is ready; answers what each want has
 * got. Without wants it only keeps the queue up with its log and the time.
 */
public record LeaseCommand(QueueId queue, long now, RetryPolicy retries, Admission admission, List<Want> wants)
        implements PackedCommand<List<List<LeaseCommand.Granted>>> {

    /**
     * What the submitter has read of a stretch of the log, so that applying reads no disk. What the queue has seen before is ignored.
     *
     * @param to the offset after the stretch
     * @param arrivals those that pass the group's filter
     */
    public record Admission(long from, long to, List<Arrival> arrivals) {
        public static final Admission NONE = new Admission(0, 0, List.of());
    }

    /**
     * @param key a digest of the message's key; 0 for none
     * @param ttlMillis 0 for none
     */
    public record Arrival(long offset, long key, int bytes, long appendedAt, long ttlMillis) {}

    /**
     * @param id random; with the offset it makes a token
     * @param memberId random; the same for all leases of a stream
     */
    public record Lease(long id, long memberId, String consumerId, long millis) {
        public void pack(Packer out) {
            out.add(id).add(memberId).add(consumerId).add(millis);
        }

        public static Lease unpack(Unpacker in) {
            return new Lease(in.nextLong(), in.nextLong(), in.nextText(), in.nextLong());
        }
    }

    /**
     * What one member can take.
     *
     * @param held how many messages it holds already
     * @param isNewBatch whether nothing else is delivered with these, so that a first one of any size fits
     * @param takesKeyRuns whether it may get several messages of one key
     */
    public record Want(
            Lease lease, int messagesMax, int bytesMax, int held, boolean isNewBatch, boolean takesKeyRuns) {}

    /**
     * @param content where its record is
     * @param heldMax how many messages its member may hold while it holds this one
     * @param isAlone whether nothing may be delivered with it
     */
    public record Granted(
            long offset, Place content, int bytes, long appendedAt, int attempt, int heldMax, boolean isAlone) {}

    @Override
    public CommandType type() {
        return CommandType.LEASE;
    }

    @Override
    public void pack(Packer out) {
        retries.pack(out.add(queue).add(now));
        out.add(admission.from).add(admission.to);
        out.addAll(
                admission.arrivals,
                each -> out.add(each.offset)
                        .add(each.key)
                        .add(each.bytes)
                        .add(each.appendedAt)
                        .add(each.ttlMillis));
        out.addAll(wants, want -> {
            want.lease.pack(out);
            out.add(want.messagesMax)
                    .add(want.bytesMax)
                    .add(want.held)
                    .add(want.isNewBatch)
                    .add(want.takesKeyRuns);
        });
    }

    static LeaseCommand unpack(Unpacker in) {
        return new LeaseCommand(
                in.nextQueue(),
                in.nextLong(),
                RetryPolicy.unpack(in),
                new Admission(
                        in.nextLong(),
                        in.nextLong(),
                        in.nextList(() ->
                                new Arrival(in.nextLong(), in.nextLong(), in.nextInt(), in.nextLong(), in.nextLong()))),
                in.nextList(() -> new Want(
                        Lease.unpack(in), in.nextInt(), in.nextInt(), in.nextInt(), in.nextFlag(), in.nextFlag())));
    }
}
