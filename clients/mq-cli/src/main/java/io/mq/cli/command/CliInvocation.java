package io.mq.cli.command;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.node.Target;
import io.mq.cli.node.TargetOptions;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Report;
import io.mq.cli.shell.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * One invocation of {@code mq}. Holds the global options and gives commands the REST client, output formatting and
 * confirmation prompts.
 */
public final class CliInvocation {

    /** The request timeout. It exceeds the longest time that a server-side operation waits for other nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Shell shell;

    @Mixin
    private final TargetOptions target;

    @Option(
            names = {"--json", "-j", "-J"},
            scope = ScopeType.INHERIT,
            description = "Print JSON instead of a table.")
    private boolean isJson;

    @Option(
            names = {"--yes", "-y", "--force"},
            scope = ScopeType.INHERIT,
            description = "Do not prompt for confirmation.")
    private boolean skipsConfirmation;

    private final Set<String> shownWarnings = ConcurrentHashMap.newKeySet();

    private RestClient rest;

    public CliInvocation(Shell shell) {
        this.shell = shell;
        this.target = new TargetOptions(shell);
    }

    Shell shell() {
        return shell;
    }

    public TargetOptions target() {
        return target;
    }

    boolean isJson() {
        return isJson;
    }

    boolean skipsConfirmation() {
        return skipsConfirmation;
    }

    /** Returns whether a destructive command prompts for confirmation. */
    boolean asks() {
        return shell.isInteractive() && !skipsConfirmation;
    }

    RestClient rest() {
        if (rest == null) {
            rest = rest(target.resolve());
        }
        return rest;
    }

    RestClient rest(Target node) {
        return new RestClient(node, TIMEOUT, shell.stop(), this::warnOnce);
    }

    private void warnOnce(String warning) {
        if (shownWarnings.add(warning)) {
            shell.printStatus("mq: warning: " + warning);
        }
    }

    /** Prints the data as JSON if {@code --json} is set, and as a human-readable report otherwise. */
    void show(Json data, Consumer<Report> textReport) {
        if (isJson) {
            shell.out().json(data);
        } else {
            textReport.accept(new Report(shell));
        }
    }

    /** @param emptyMessage the message to show if there are no rows, usually with a suggested next command */
    void list(String name, List<Json> rows, String emptyMessage, String... columns) {
        show(Json.of(name, rows), report -> report.table(rows, columns));
        if (rows.isEmpty() && !isJson) {
            shell.printStatus(emptyMessage);
        }
    }

    /**
     * Reports a completed change, as JSON or as a message. The message goes to standard error because it is not data.
     */
    void done(Json result, String words) {
        show(result, report -> shell.printStatus(words));
    }

    /** Sends a request and prints the response as the node formatted it, either as a text table or as JSON. */
    void relay(String method, Route route, Json body) {
        String response = rest().verbatim(method, route, body, isJson);
        if (!response.isEmpty()) {
            shell.out().text(response);
        }
    }

    /**
     * Prompts for confirmation of a destructive action, unless {@code --yes} is set or there is no terminal. If a saved
     * context or an environment variable selected the node, the node's address is printed even without a prompt.
     */
    void confirm(String action) {
        Optional<String> implicitSource = target.implicitSource();
        String what = action + " at " + rest().target().server()
                + implicitSource.map(by -> " (" + by + ")").orElse("");
        if (asks()) {
            if (!shell.confirm(what + "?")) {
                throw ExitException.failed("nothing was changed");
            }
        } else if (implicitSource.isPresent()) {
            shell.printStatus(what + ".");
        }
    }

    /**
     * Like {@code confirm}, but does nothing unless the node's address came from a saved context or an environment
     * variable. Such an address is not on the command line, so the user may not realize which node is affected.
     */
    void confirmTarget(String action) {
        if (target.implicitSource().isPresent()) {
            confirm(action);
        }
    }

    /** Returns the given topic or, if it is null, the only topic that the group reads. */
    String topicOf(String group, String given) {
        if (given != null) {
            return given;
        }
        List<String> topics = rest().get(Route.of("groups", group)).objects("partitions").stream()
                .map(progress -> progress.text("topic"))
                .distinct()
                .toList();
        if (topics.size() != 1) {
            throw ExitException.usageError("specify a topic after the group name: '%s' reads %s"
                    .formatted(group, topics.isEmpty() ? "no topics yet" : String.join(", ", topics)));
        }
        return topics.get(0);
    }
}
