package io.mq.client;

import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import java.time.Duration;
import java.util.Objects;

/** Thrown by a {@link QueueListener} to say what is to become of its message. Has no stack trace and is not logged. */
public final class SettleException extends RuntimeException {

    /** The server's limit. */
    private static final Duration DELAY_MAX = Duration.ofDays(366);

    /** The server keeps no more. */
    private static final int REASON_CHARS_MAX = 1000;

    private final Settlement verdict;

    private SettleException(Settlement.Builder verdict) {
        super(verdict.getAction() + " " + verdict.getReason(), null, false, false);
        this.verdict = verdict.build();
    }

    /** The attempt has failed; the message comes again after the group's backoff. */
    public static SettleException nack(String reason) {
        return new SettleException(verdict(Action.NACK, reason));
    }

    /**
     * The attempt has failed; the message comes again after this delay.
     *
     * @throws IllegalArgumentException unless the delay is 0 to 366 days
     */
    public static SettleException nack(Duration delay, String reason) {
        Arguments.require(
                !delay.isNegative() && delay.compareTo(DELAY_MAX) <= 0,
                "delay is " + delay + ", expected 0 to 366 days");
        return new SettleException(verdict(Action.NACK, reason).setDelay(Times.toProto(delay)));
    }

    /** The message becomes a dead letter at once. */
    public static SettleException reject(String reason) {
        return new SettleException(verdict(Action.REJECT, reason));
    }

    /** The message is held until it is freed, redriven or skipped. */
    public static SettleException park(String reason) {
        return new SettleException(verdict(Action.PARK, reason));
    }

    /** The work was not begun: the message is ready at once, for this worker too, and no attempt is counted. */
    public static SettleException release() {
        return new SettleException(verdict(Action.RELEASE, ""));
    }

    /** @param reason may be null, as the message of an exception may */
    private static Settlement.Builder verdict(Action action, String reason) {
        String text = Objects.requireNonNullElse(reason, "");
        return Settlement.newBuilder()
                .setAction(action)
                .setReason(text.substring(0, Math.min(text.length(), REASON_CHARS_MAX)));
    }

    /** Without a token. */
    Settlement verdict() {
        return verdict;
    }
}
