package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;

/** Thrown when the node answers a request with an error. */
public final class RefusedException extends ExitException {

    private final Json problem;

    RefusedException(String message, Json problem) {
        super(message);
        this.problem = problem;
    }

    boolean isUnauthenticated() {
        return problem.text("reason").equals("UNAUTHENTICATED");
    }

    /** Returns the response's problem document, which is empty if it has none. */
    public Json problem() {
        return problem;
    }
}
