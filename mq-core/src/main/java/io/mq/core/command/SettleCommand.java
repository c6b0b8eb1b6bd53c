package io.mq.core.command;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Unpacker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Says what has become of messages of a queue; answers the new state of each, or nothing where the verdict does not apply. */
public record SettleCommand(QueueId queue, long now, RetryPolicy retries, List<Verdict> verdicts)
        implements PackedCommand<List<Optional<DeliveryState>>> {

    /** Stored by position: a new constant comes last. */
    public enum Verb {
        ACK,
        RELEASE,
        NACK,
        REJECT,
        RENEW,
        PARK,
        /** The message was leased, and does not pass the filter at this attempt. */
        FILTER,
        /** The message was leased, and its record is gone. */
        MISS,
        /** An ack under whatever lease. */
        COMMIT,
        /** By hand, without a lease. */
        FREE,
        /** By hand, without a lease. */
        SKIP,
        /** A skip of a message that is dead, and of no other. */
        DISCARD_DEAD,
        /** A skip of a message that is parked, and of no other. */
        DISCARD_PARKED
    }

    /** @param delay of a nack or a renewal */
    public record Verdict(long offset, long leaseId, Verb verb, Optional<Duration> delay, String reason) {
        public Verdict(long offset, long leaseId, Verb verb) {
            this(offset, leaseId, verb, Optional.empty(), "");
        }
    }

    @Override
    public CommandType type() {
        return CommandType.SETTLE;
    }

    @Override
    public void pack(Packer out) {
        retries.pack(out.add(queue).add(now));
        out.addAll(
                verdicts,
                each -> out.add(each.offset)
                        .add(each.leaseId)
                        .add(each.verb)
                        .addOptional(each.delay, out::add)
                        .add(each.reason));
    }

    static SettleCommand unpack(Unpacker in) {
        return new SettleCommand(
                in.nextQueue(),
                in.nextLong(),
                RetryPolicy.unpack(in),
                in.nextList(() -> new Verdict(
                        in.nextLong(),
                        in.nextLong(),
                        in.nextOf(Verb.values()),
                        in.nextOptional(in::nextSpan),
                        in.nextText())));
    }
}
