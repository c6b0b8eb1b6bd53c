package io.mq.cli.node;

import io.mq.cli.shell.ExitException;

/** Thrown when the node does not serve a request for a reason that a restart can explain. */
public final class UnavailableException extends ExitException {

    UnavailableException(String message) {
        super(message);
    }
}
