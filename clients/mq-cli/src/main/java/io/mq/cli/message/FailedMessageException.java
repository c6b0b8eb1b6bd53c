package io.mq.cli.message;

import io.mq.cli.shell.ExitException;
import io.mq.client.SettleException;

/**
 * Thrown when processing one message fails. A queue worker continues with other messages, whereas a log consumer stops.
 */
final class FailedMessageException extends ExitException {

    private final String reason;
    private final boolean isPermanent;

    FailedMessageException(PartitionAndOffset place, String reason, boolean isPermanent) {
        super("message " + place + ": " + reason);
        this.reason = reason;
        this.isPermanent = isPermanent;
    }

    SettleException settlement() {
        return isPermanent ? SettleException.reject(reason) : SettleException.nack(reason);
    }
}
