package io.mq.core.command.queue;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.MetadataCost;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.command.QueueCosts;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Unpacker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Settles queue messages, for example by acknowledging or rejecting them. Returns the new state of each message. The
 * result for a message is empty if its settlement was ignored, such as an ack with an outdated lease.
 */
public record SettleCommand(QueueId queue, long now, RetryPolicy retries, List<MessageSettlement> settlements)
        implements Command<List<Optional<DeliveryState>>> {

    /** The settlement action. Stored by ordinal, so add new constants only at the end. */
    public enum SettlementAction {
        ACK,
        RELEASE,
        NACK,
        REJECT,
        RENEW,
        PARK,
        /** Drops a leased message that turned out not to match the group's filter when it was read for delivery. */
        FILTER,
        /** Drops a leased message whose record is no longer in the log. */
        MISS,
        /** Acknowledges a message regardless of which lease holds it. Used for offset commits. */
        COMMIT,
        /** Makes a parked or delayed message ready. An operator action that needs no lease. */
        FREE,
        /** Drops a message that is not currently leased. Needs no lease. */
        SKIP,
        /** Like {@code SKIP}, but applies only to a dead message. */
        DISCARD_DEAD,
        /** Like {@code SKIP}, but applies only to a parked message. */
        DISCARD_PARKED
    }

    /**
     * The settlement of one message.
     *
     * @param leaseId the message's lease. If an unreadable range is skipped or discarded, this is instead the exclusive
     *     end of the offsets to drop, because the range may have grown since the caller saw it. 0 drops the whole range.
     * @param delay the redelivery delay for a nack, or the new lease duration for a renewal
     */
    public record MessageSettlement(
            long offset, long leaseId, SettlementAction action, Optional<Duration> delay, String reason) {
        public MessageSettlement(long offset, long leaseId, SettlementAction action) {
            this(offset, leaseId, action, Optional.empty(), "");
        }
    }

    @Override
    public CommandType type() {
        return CommandType.SETTLE;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(List.of(), MetadataCost.NONE, this::reasonBytes, Reserve.ALWAYS, OptionalLong.empty());
    }

    private long reasonBytes(QueueCosts costs) {
        return settlements.stream()
                .mapToLong(each -> costs.ofReason(each.reason()))
                .sum();
    }

    @Override
    public void pack(Packer out) {
        retries.pack(out.add(queue).add(now));
        out.add(settlements.size());
        for (MessageSettlement each : settlements) {
            out.add(each.offset)
                    .add(each.leaseId)
                    .add(each.action)
                    .addOptional(each.delay, out::add)
                    .add(each.reason);
        }
    }

    public static SettleCommand unpack(Unpacker in) {
        return new SettleCommand(
                in.nextQueue(),
                in.nextLong(),
                RetryPolicy.unpack(in),
                in.nextList(() -> new MessageSettlement(
                        in.nextLong(),
                        in.nextLong(),
                        in.nextOf(SettlementAction.values()),
                        in.nextOptional(in::nextDuration),
                        in.nextText())));
    }
}
