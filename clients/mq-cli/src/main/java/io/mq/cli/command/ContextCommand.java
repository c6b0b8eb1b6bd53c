package io.mq.cli.command;

import io.mq.cli.node.ContextStore;
import io.mq.cli.node.Credentials;
import io.mq.cli.node.Target;
import io.mq.cli.shell.Json;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "context",
        aliases = {"ctx", "contexts"},
        description = "Manage contexts: saved server addresses and credentials.",
        footer = "Contexts are stored in ~/.config/mq/contexts.json, which only you can read.")
public record ContextCommand(CliInvocation call) {

    @Command(
            name = "add",
            aliases = {"create", "save"},
            description = "Create or update a context from --server, --ca and the credentials.")
    void add(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = {"--use", "--select"},
                            description = "Also make it the current context.")
                    boolean isToUse) {
        requireValidName(name);
        ContextStore store = store();
        Target target = call.target()
                .amend(Optional.of(name).filter(store.names()::contains).map(store::get));
        store.put(name, target);
        if (isToUse) {
            store.use(Optional.of(name));
        }
        call.done(row(store, name), "Context '%s' points to %s.".formatted(name, target.server()));
    }

    @Command(
            name = "list",
            aliases = {"ls", "show", "current"},
            description = "List contexts, without their secrets.")
    void list() {
        ContextStore store = store();
        call.list(
                "contexts",
                store.names().stream().map(name -> row(store, name)).toList(),
                "No contexts. 'mq context add NAME --server URL' saves one.",
                "name",
                "current",
                "user",
                "server");
    }

    @Command(
            name = "use",
            aliases = {"select", "switch"},
            description = "Set the current context, which later commands use.")
    void use(@Parameters(paramLabel = "CONTEXT") String name) {
        ContextStore store = store();
        store.use(Optional.of(name));
        call.done(row(store, name), "The current context is '" + name + "'.");
        Stream.of("MQ_SERVER", "MQ_CONTEXT")
                .filter(variable -> call.shell().variable(variable).isPresent())
                .forEach(variable -> call.shell()
                        .printStatus(variable + " is set in this shell and overrides the current context."));
    }

    @Command(name = "unset", aliases = "unselect", description = "Unset the current context.")
    void unset() {
        store().use(Optional.empty());
        call.done(Json.empty(), "There is no current context.");
    }

    @Command(
            name = "delete",
            aliases = {"rm", "del", "remove"},
            description = "Delete a context and its saved credentials.")
    void delete(@Parameters(paramLabel = "CONTEXT") String name) {
        store().delete(name);
        call.done(Json.of("deleted", name), "Deleted context '" + name + "'.");
    }

    static void requireValidName(String name) {
        OptionValues.require(
                name.matches("[\\p{L}\\d][\\p{L}\\d_.@-]*"),
                "a context name must start with a letter or digit, and may contain only letters,"
                        + " digits and _ . @ -");
    }

    private ContextStore store() {
        return ContextStore.open(call.shell());
    }

    private static Json row(ContextStore store, String name) {
        Target target = store.get(name);
        return Json.of("name", name)
                .with("current", store.current().equals(Optional.of(name)))
                .with("user", target.credentials().map(Credentials::toString).orElse(null))
                .with("server", target.server());
    }
}
