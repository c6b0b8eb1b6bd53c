package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Signs a context in and out at the single sign-on provider of its node. */
public record Logins(Shell shell, Function<Target, RestClient> nodes) {

    /**
     * Runs the device flow, and saves the context once the node has accepted the token.
     *
     * @param node the node, without credentials
     * @return the node's description of the user
     */
    public Json signIn(String context, Target node, Optional<Path> providerCa) {
        if (!Target.isPrivate(node.server())) {
            throw ExitException.usageError("tokens are not sent in plain text; use --server=https://…");
        }
        shell.stop().setOutcomeIfStopped("the sign-in is not saved");
        Json offer = offer(node);
        ContextStore store = ContextStore.open(shell);
        Optional<Path> authorities = providerCa.or(() -> store.providerAuthorities(context, node.server()));
        DeviceFlow flow = DeviceFlow.discover(new ProviderClient(authorities, node.authorities()), offer);
        Tokens tokens = flow.run(shell::printStatus, this::pause);
        Json me = describeUser(node, tokens, flow.provider());
        store.putLogin(context, node, authorities, SavedLogin.toJson(me.text("name"), flow.provider(), tokens));
        if (tokens.refresh().isEmpty()) {
            shell.printStatus(
                    "mq: warning: the provider gave no refresh token, so the sign-in lasts %s s; it may need the scope offline_access"
                            .formatted(tokens.lifetimeMillis() / 1000));
        }
        return me;
    }

    private Json offer(Target node) {
        Json offer = nodes.apply(node).get(Route.of("access", "sign-in"));
        if (!offer.has("provider")) {
            throw ExitException.failed(
                    "%s has no single sign-on provider; 'mq context add NAME --user USER' saves a password instead"
                            .formatted(node.server()));
        }
        return offer.object("provider");
    }

    private void pause(Duration time) {
        if (shell.stop().awaitRequest(time)) {
            shell.stop().check();
        }
    }

    private Json describeUser(Target node, Tokens tokens, Provider provider) {
        Credentials token = new Credentials.Fixed(Optional.empty(), tokens.access());
        try {
            return nodes.apply(node.with(Optional.of(token))).get(Route.of("access", "me"));
        } catch (RefusedException e) {
            if (!e.isUnauthenticated()) {
                throw e;
            }
            // A token whose name belongs to a local user has passed the node's JWT settings.
            String advice = e.problem().object("metadata").has("local_user")
                    ? ""
                    : "; an administrator must make the access tokens of client '%s' match the node's mq.access.jwt settings"
                            .formatted(provider.clientId());
            throw ExitException.failed(
                    "you signed in at the provider, but the node refuses its token: " + e.getMessage() + advice);
        }
    }

    /** Forgets the tokens of a context, even if the provider then fails to revoke them. */
    public void signOut(String context) {
        Json saved = ContextStore.open(shell).change(context, entry -> {
            Json before = new Json(entry.members().deepCopy());
            entry.with("login", null);
            return before;
        });
        if (!saved.has("login")) {
            return;
        }
        Provider provider = Provider.of(saved.object("login").object("provider"));
        Optional<URI> endpoint = provider.revocationEndpoint();
        String outcome =
                "the tokens are deleted here, but stay valid until you end the session at " + provider.issuer();
        if (endpoint.isEmpty()) {
            shell.printStatus("mq: warning: the provider cannot revoke tokens; " + outcome);
            return;
        }
        shell.stop().setOutcomeIfStopped(outcome);
        try {
            Tokens tokens = Tokens.of(saved.object("login").object("tokens"));
            SavedLogin.providerClient(saved).revoke(endpoint.get(), provider.clientId(), tokens);
        } catch (ExitException e) {
            throw e.withOutcome(outcome);
        }
    }
}
