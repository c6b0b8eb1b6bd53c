package io.mq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a shell command for each message. The message is passed through standard input and environment variables, and is
 * never inserted into the command text. Thread-safe.
 *
 * @param isJson whether the command receives the whole message as JSON instead of only the payload
 */
public record ProgramSink(Shell shell, String command, boolean isJson) implements Sink {

    /** The exit status EX_DATAERR from sysexits.h, which means that retrying the message would not help. */
    private static final int BAD_DATA = 65;

    /**
     * The exit statuses with which sh reports that it cannot execute or find the command. They end the consumer,
     * because every other message would fail in the same way.
     */
    private static final Set<Integer> NOT_RUN = Set.of(126, 127);

    /**
     * The exit status after SIGPIPE. The command shares mq's standard output, so this status means that the program
     * reading mq's output has exited.
     */
    private static final int BROKEN_PIPE = 141;

    /**
     * The longest value that is passed in an environment variable. Longer values are omitted, because Linux cannot
     * start a program with a variable over 128 KiB.
     */
    private static final int VARIABLE_CHARS_MAX = 32 << 10;

    /**
     * How long to wait after the command fails, to see whether Ctrl-C caused the failure. Ctrl-C signals both mq and
     * the command, and mq may see the command exit before its own signal arrives.
     */
    private static final Duration SIGNAL_LAG = Duration.ofMillis(200);

    /** How long a running command may continue after a stop request or a lost lease before it is killed. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    @Override
    public boolean isSlow() {
        return true;
    }

    @Override
    public void accept(CliMessage message) {
        accept(message, () -> false);
    }

    @Override
    public void accept(CliMessage message, BooleanSupplier isLeaseLost) {
        Process process = start(message);
        if (!tryAwait(process, isLeaseLost)) {
            shell.printStatus(
                    "mq: message %s: stopping the command, because its lease was lost or reached the time limit"
                            .formatted(message.place()));
            new ProcessTree(process).terminate(GRACE);
            return;
        }
        int status = process.exitValue();
        if (status == 0) {
            return;
        }
        shell.stop().check();
        if (NOT_RUN.contains(status)) {
            throw ExitException.failed("the --exec command cannot be run (exit status " + status + ")");
        }
        if (status == BROKEN_PIPE) {
            throw ExitException.failed("the output of the --exec command was closed");
        }
        throw new FailedMessageException(message.place(), "exit status " + status, status == BAD_DATA);
    }

    private Process start(CliMessage message) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(shell.directory().toAbsolutePath().toFile())
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.INHERIT);
        builder.environment().keySet().removeIf(name -> name.equals("MQ_KEY") || name.startsWith("MQ_HEADER_"));
        builder.environment().putAll(variables(message));
        byte[] input = isJson
                ? (message.toJson() + "\n").getBytes(UTF_8)
                : message.content().payload();
        try {
            Process process = builder.start();
            new Thread(() -> feed(process, input), "mq-exec-input").start();
            return process;
        } catch (IOException e) {
            throw ExitException.failed("the --exec command cannot be started", e);
        }
    }

    private static Map<String, String> variables(CliMessage message) {
        Map<String, String> variables = new HashMap<>();
        variables.put("MQ_TOPIC", message.topic());
        variables.put("MQ_PARTITION", Integer.toString(message.partition()));
        variables.put("MQ_OFFSET", Long.toString(message.offset()));
        variables.put("MQ_TIMESTAMP", message.timestamp().toString());
        variables.put("MQ_ATTEMPT", message.attempt().orElse(1).toString());
        variables.put("MQ_TOMBSTONE", Boolean.toString(message.content().isTombstone()));
        message.content().key().flatMap(PlainText::decode).ifPresent(key -> variables.put("MQ_KEY", key));
        message.content()
                .headers()
                .forEach((name, value) ->
                        variables.put("MQ_HEADER_" + name.replaceAll("\\W", "_").toUpperCase(Locale.ROOT), value));
        variables.values().removeIf(value -> value.contains("\0") || value.length() > VARIABLE_CHARS_MAX);
        return variables;
    }

    private static void feed(Process process, byte[] input) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(input);
        } catch (IOException e) {
            // Ignored: the command may exit without reading its input, and only its exit status matters.
        }
    }

    /** Waits for the command to exit. Returns false if the lease ends first. */
    private boolean tryAwait(Process process, BooleanSupplier isLeaseLost) {
        try {
            while (!process.waitFor(SIGNAL_LAG.toMillis(), TimeUnit.MILLISECONDS)) {
                if (isLeaseLost.getAsBoolean()) {
                    return false;
                }
                if (shell.stop().isRequested() && !process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                    new ProcessTree(process).kill();
                }
            }
            if (process.exitValue() != 0) {
                // StopRequest.awaitRequest would mistake the time limit's interrupt for a stop request.
                Thread.sleep(SIGNAL_LAG);
            }
            return true;
        } catch (InterruptedException e) {
            if (isLeaseLost.getAsBoolean()) {
                return false;
            }
            new ProcessTree(process).kill();
            Thread.currentThread().interrupt();
            throw ExitException.failed("stopped");
        }
    }
}
