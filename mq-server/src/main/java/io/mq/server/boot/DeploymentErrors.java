package io.mq.server.boot;

import fish.payara.micro.ClusterCommandResult;
import fish.payara.micro.ClusterCommandResult.ExitStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Watches the log during a deployment, because the result of Payara's deploy command is incomplete. The result omits
 * the exception of a startup bean. It also reports success if a servlet filter has failed to start.
 */
final class DeploymentErrors extends Handler implements AutoCloseable {

    /** Bounds the search for a root cause, because causes can form a cycle. */
    private static final int CAUSES_MAX = 50;

    private final Thread deployer = Thread.currentThread();

    private Optional<String> filterFailure = Optional.empty();
    private Optional<Throwable> lastFailure = Optional.empty();

    private DeploymentErrors() {}

    /** Starts watching what the calling thread logs. */
    static DeploymentErrors watch() {
        DeploymentErrors errors = new DeploymentErrors();
        Logger.getLogger("").addHandler(errors);
        return errors;
    }

    @Override
    public void publish(LogRecord record) {
        if (!deployer.equals(Thread.currentThread())) {
            return;
        }
        if (record.getThrown() != null) {
            lastFailure = Optional.of(record.getThrown());
        }
        if (isReportingFilterFailure()) {
            // The message includes the stack trace.
            filterFailure = Optional.of(record.getMessage());
        }
    }

    /** Tells the container's report of a failed filter from an exception that a starting filter logs and survives. */
    private static boolean isReportingFilterFailure() {
        List<String> methods = Arrays.stream(Thread.currentThread().getStackTrace())
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .toList();
        int start = methods.indexOf("org.apache.catalina.core.StandardContext.filterStart");
        return start > 0 && methods.get(start - 1).endsWith(".log");
    }

    /** Returns the cause on one line, or empty if the deployment has succeeded. */
    Optional<String> findCause(ClusterCommandResult result) {
        if (result.getExitStatus() != ExitStatus.FAILURE) {
            return filterFailure.map(DeploymentErrors::oneLine);
        }
        String report = result.getOutput()
                .replaceFirst("^.*?deploy AdminCommand(Error occurred during deployment: )?", "")
                .replaceFirst("(?s)\\.? Please see server.log.*", "");
        return Optional.of(oneLine(lastFailure
                .map(DeploymentErrors::rootOf)
                .filter(root -> !report.contains(String.valueOf(root.getMessage())))
                .map(root -> report + ": " + root)
                .orElse(report)));
    }

    private static Throwable rootOf(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .reduce(thrown, (outer, inner) -> inner);
    }

    /** Joins the lines, and drops the stack frames that some messages contain. */
    private static String oneLine(String text) {
        return text.replaceAll("\\R\t(at|\\.{3}) .*", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        Logger.getLogger("").removeHandler(this);
    }
}
