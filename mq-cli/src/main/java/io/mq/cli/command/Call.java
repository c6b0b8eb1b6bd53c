package io.mq.cli.command;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.node.TargetOptions;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Report;
import io.mq.cli.shell.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** One call of {@code mq}: the options that all commands have, and what they lead to. */
public final class Call {

    /** Longer than the longest operation waits for the nodes. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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
            description = "Do not ask first.")
    private boolean isSure;

    private RestClient rest;

    public Call(Shell shell) {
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

    boolean isSure() {
        return isSure;
    }

    RestClient rest() {
        if (rest == null) {
            rest = new RestClient(target.resolve(), PATIENCE, shell.stop());
        }
        return rest;
    }

    /** Prints data, as JSON or for people. */
    void show(Json data, Consumer<Report> forPeople) {
        if (isJson) {
            shell.out().json(data);
        } else {
            forPeople.accept(new Report(shell));
        }
    }

    /** @param whereEmpty names the next command */
    void list(String name, List<Json> rows, String whereEmpty, String... columns) {
        show(Json.of(name, rows), report -> report.table(rows, columns));
        if (rows.isEmpty() && !isJson) {
            shell.note(whereEmpty);
        }
    }

    /** Tells of a change. The words are no data, so they stay off the output. */
    void done(Json result, String words) {
        show(result, report -> shell.note(words));
    }

    /** Prints the node's own table, or its JSON. */
    void relay(String method, Route route, Json body) {
        String answer = rest().verbatim(method, route, body, isJson);
        if (!answer.isEmpty()) {
            shell.out().text(answer);
        }
    }

    /** Asks before something is lost. Where nobody is asked, it still names a node that the command line does not. */
    void confirm(String deed) {
        Optional<String> redirection = target.redirection();
        String what = deed + " at " + rest().target().server()
                + redirection.map(by -> " (" + by + ")").orElse("");
        if (shell.isInteractive() && !isSure) {
            if (!shell.agrees(what + "?")) {
                throw ExitException.failed("nothing was changed");
            }
        } else if (redirection.isPresent()) {
            shell.note(what + ".");
        }
    }

    /** For what needs no question as long as the user can see which node is meant. */
    void confirmTarget(String deed) {
        if (target.redirection().isPresent()) {
            confirm(deed);
        }
    }

    /** The topic that is given, or else the only one of the group. */
    String topicOf(String group, String given) {
        if (given != null) {
            return given;
        }
        List<String> topics = rest().get(Route.of("groups", group)).objects("partitions").stream()
                .map(progress -> progress.text("topic"))
                .distinct()
                .toList();
        if (topics.size() != 1) {
            throw ExitException.wrongCall("name a topic behind the group: '%s' reads %s"
                    .formatted(group, topics.isEmpty() ? "none yet" : String.join(", ", topics)));
        }
        return topics.get(0);
    }
}
