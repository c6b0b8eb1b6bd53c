package io.mq.cli.command;

import io.mq.cli.node.ContextStore;
import io.mq.cli.node.Logins;
import io.mq.cli.node.SavedLogin;
import io.mq.cli.node.Target;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "login",
        description = "Sign in at the node's single sign-on provider, with a browser on any device.",
        footer = "The tokens are saved in a context, which --context names or creates. Later commands renew them.")
public final class LoginCommand implements Runnable {

    private final CliInvocation call;

    @Option(
            names = "--provider-ca",
            paramLabel = "FILE",
            description = "A PEM file with the CA of the provider's certificate. Default: Java's trust store and --ca.")
    private Path providerCa;

    public LoginCommand(CliInvocation call) {
        this.call = call;
    }

    @Override
    public void run() {
        Target node = call.target().resolveForLogin();
        Optional<String> named = call.target().namedContext();
        named.ifPresent(ContextCommand::requireValidName);
        String context = named.orElseGet(() -> ContextStore.open(call.shell()).nameForLogin(node.server()));
        Json me = new Logins(call.shell(), call::rest).signIn(context, node, Optional.ofNullable(providerCa));
        ContextStore store = ContextStore.open(call.shell());
        if (named.isEmpty() || store.current().isEmpty()) {
            store.use(Optional.of(context));
        }
        List<String> roles = me.texts("roles");
        if (roles.isEmpty() && me.has("unmappedRoles")) {
            call.shell()
                    .printStatus(
                            "mq: warning: your provider's roles (%s) grant nothing until mq.access.jwt.roles maps them"
                                    .formatted(String.join(", ", me.texts("unmappedRoles"))));
        }
        call.done(
                Json.of("context", context)
                        .with("server", node.server())
                        .with("user", me.text("name"))
                        .with("roles", roles),
                "Signed in to %s as %s, with %s. %s"
                        .formatted(
                                node.server(),
                                me.text("name"),
                                roles.isEmpty() ? "no roles" : "the roles " + String.join(", ", roles),
                                store.current().equals(Optional.of(context))
                                        ? "The current context is '" + context + "'."
                                        : "'mq context use " + context + "' selects this context."));
    }

    @Command(name = "logout", description = "Revoke and delete the tokens that 'mq login' has saved.")
    public record Logout(CliInvocation call) implements Runnable {

        @Override
        public void run() {
            Optional<String> context = call.target().signedInContext();
            context.ifPresent(new Logins(call.shell(), call::rest)::signOut);
            call.done(
                    Json.of("signedOut", context.orElse(null)),
                    context.map(name -> "Signed out of context '" + name + "'.")
                            .orElse("Nothing to do: you are not signed in with 'mq login'."));
        }
    }

    @Command(
            name = "print-token",
            description = "Print a fresh access token from 'mq login', for scripts.",
            footer = "'mq access create-token' creates an API token, which lasts longer.")
    public record PrintToken(CliInvocation call) implements Runnable {

        @Override
        public void run() {
            if (!(call.target().resolve().credentials().orElse(null) instanceof SavedLogin login)) {
                throw ExitException.failed("you are not signed in; run 'mq login'");
            }
            String token = login.token();
            call.show(Json.of("token", token), report -> call.shell().out().text(token));
        }
    }
}
