package io.mq.cli.shell;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Ends a command. The message is for its user: the cause, and the next step. */
public class ExitException extends RuntimeException {

    private static final int FAILED = 1;
    private static final int WRONG_CALL = 2;

    /** Shells report this for a program that SIGPIPE has ended. */
    private static final int BROKEN_PIPE = 141;

    private final int status;

    private ExitException(int status, String message) {
        super(message);
        this.status = status;
    }

    protected ExitException(String message) {
        this(FAILED, message);
    }

    public static ExitException failed(String message) {
        return new ExitException(message);
    }

    public static ExitException failed(String what, IOException cause) {
        return failed(what + ": " + inWords(cause));
    }

    public static ExitException wrongCall(String message) {
        return new ExitException(WRONG_CALL, message);
    }

    /** For a file that an option names. */
    public static ExitException unreadable(String option, Path file, IOException cause) {
        return wrongCall("%s %s cannot be read: %s".formatted(option, file, inWords(cause)));
    }

    /** It has no message, because a reader such as {@code head} leaves on purpose. */
    static ExitException brokenPipe() {
        return new ExitException(BROKEN_PIPE, "");
    }

    /** The same end, with what has and has not been done until then. */
    public ExitException leaving(String state) {
        return new ExitException(
                status, (getMessage().isEmpty() ? "the output was closed" : getMessage()) + "; " + state);
    }

    public int status() {
        return status;
    }

    private static String inWords(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (cause instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (cause instanceof CharacterCodingException) {
            return "it is not UTF-8";
        }
        return Objects.requireNonNullElse(cause.getMessage(), "it ends too soon");
    }
}
