package io.mq.core.queue;

import io.mq.core.command.SettleCommand.Verb;
import io.mq.core.command.SettleCommand.Verdict;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.Packer;
import java.time.Duration;
import java.util.Optional;

/**
 * What a consumer says has become of a leased message.
 *
 * @param delay of a nack, or of a renewed lease
 * @param reason for people; empty for none
 */
public record Settlement(String token, Action action, Optional<Duration> delay, String reason) {
    public static final int PER_CALL_MAX = QueueContext.MESSAGES_MAX;

    private static final int REASON_CHARS_MAX = 1000;

    public enum Action {
        ACK,
        RELEASE,
        NACK,
        REJECT,
        RENEW,
        PARK
    }

    /** Has the message's state from here on, or why nothing has changed or nobody knows. */
    public record Result(Optional<DeliveryState> state, Optional<BrokerException> failure) {
        static Result of(DeliveryState state) {
            return new Result(Optional.of(state), Optional.empty());
        }

        public static Result of(BrokerException failure) {
            return new Result(Optional.empty(), Optional.of(failure));
        }
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} */
    Verdict toVerdict(Token parsed) {
        Optional<Duration> checked = delay.filter(given -> action == Action.NACK || !given.isZero())
                .map(given -> switch (action) {
                    case NACK -> Due.requireDelay("delay", given);
                    case RENEW -> GroupSettings.requireLease("delay", given);
                    case ACK, RELEASE, REJECT, PARK ->
                        throw Bounds.invalid("delay", "belongs to nack and renew; leave it out");
                });
        return new Verdict(
                parsed.offset(),
                parsed.leaseId(),
                Verb.valueOf(action.name()),
                checked,
                Packer.asStored(reason, REASON_CHARS_MAX));
    }
}
