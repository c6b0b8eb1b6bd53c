package io.mq.cli.message;

import io.mq.cli.shell.ExitException;

/**
 * Where a message is in the input, for errors and warnings.
 *
 * @param number counts the input's messages from 1; 0 if the line alone identifies the message
 */
public record InputPlace(long line, long number) {

    public static InputPlace ofLine(long line) {
        return new InputPlace(line, 0);
    }

    boolean isBefore(InputPlace other) {
        return line == other.line ? number < other.number : line < other.line;
    }

    public ExitException failure(String cause) {
        return ExitException.failed(this + ": " + cause);
    }

    @Override
    public String toString() {
        return number == 0 ? "line " + line : "message " + number + " (line " + line + ")";
    }
}
