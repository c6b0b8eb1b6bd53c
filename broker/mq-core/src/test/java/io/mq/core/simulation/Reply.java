package io.mq.core.simulation;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.simulation.model.ModelMessage;
import java.util.Optional;

/** What a client learns from a call: a value, or else a failure. */
record Reply<T>(T value, Throwable failure) {
    boolean isOk() {
        return failure == null;
    }

    boolean failedWith(Reason reason) {
        return failure instanceof BrokerException error && error.reason() == reason;
    }

    boolean failedWith(StartupFailure kind) {
        return failure instanceof StartupException error && error.failure() == kind;
    }

    /** Returns what the reply to a publish says about its messages. */
    ModelMessage.Presence presence() {
        if (isOk()) {
            return ModelMessage.Presence.ACKNOWLEDGED;
        }
        return failure instanceof BrokerException && !failedWith(Reason.OUTCOME_UNKNOWN)
                ? ModelMessage.Presence.ABSENT
                : ModelMessage.Presence.UNKNOWN;
    }

    Optional<T> toOptional() {
        return Optional.ofNullable(value);
    }

    @Override
    public String toString() {
        return isOk() ? "ok" : failure.toString();
    }
}
