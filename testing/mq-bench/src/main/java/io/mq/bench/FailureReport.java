package io.mq.bench;

import io.grpc.StatusRuntimeException;
import io.mq.client.MqException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/**
 * Prints a short message for exceptions whose message explains the failure. All other exceptions are rethrown, so that
 * their stack trace is printed.
 */
final class FailureReport implements IExecutionExceptionHandler {

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult arguments)
            throws Exception {
        Exception cause = cause(failure);
        if (!hasUsefulMessage(cause)) {
            throw failure;
        }
        command.getErr().println("%s: %s".formatted(command.getCommandSpec().qualifiedName(), text(cause)));
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    /**
     * Keeps only the first line of gRPC and client errors, because gRPC appends a stack trace to connection failures.
     */
    private static String text(Exception failure) {
        return failure instanceof IOException
                ? failure.getMessage()
                : failure.getMessage().lines().findFirst().orElse("");
    }

    /** Unwraps a {@link CompletionException}. */
    private static Exception cause(Exception failure) {
        return failure instanceof CompletionException && failure.getCause() instanceof Exception cause
                ? cause
                : failure;
    }

    private static boolean hasUsefulMessage(Exception failure) {
        // The message of a file system exception is only the file name, which does not explain the failure.
        return (failure instanceof IOException && !(failure instanceof FileSystemException))
                || failure instanceof MqException
                || failure instanceof StatusRuntimeException;
    }
}
