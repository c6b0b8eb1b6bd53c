package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The result of {@code mq login} in a context. It renews its access token when that is due, and saves the new tokens
 * for other commands. Thread-safe.
 */
public final class SavedLogin implements Credentials {

    /** While the token is valid, a provider that does not answer delays only one request in this time. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(30);

    private final ContextStore store;
    private final String context;
    private final URI server;
    private final String user;

    private Tokens tokens;
    private long retryAtMillis;

    /** Thrown when only another {@code mq login} can get a token. */
    static final class EndedException extends ExitException {
        private EndedException(String message) {
            super(message);
        }
    }

    /** @param saved the context's entry, which has a login */
    SavedLogin(ContextStore store, String context, Json saved) {
        this.store = store;
        this.context = context;
        this.server = Target.address(saved.text("server"));
        this.user = saved.object("login").text("user");
        this.tokens = Tokens.of(saved.object("login").object("tokens"));
    }

    static Json toJson(String user, Provider provider, Tokens tokens) {
        return Json.of("user", user).with("provider", provider.toJson()).with("tokens", tokens.toJson());
    }

    static ProviderClient providerClient(Json saved) {
        return new ProviderClient(
                saved.find("providerCa").map(Path::of), saved.find("ca").map(Path::of));
    }

    String context() {
        return context;
    }

    /** Returns the only address that may get the token. */
    URI server() {
        return server;
    }

    String advice() {
        return "run 'mq login --context " + context + "'";
    }

    @Override
    public String authorization() {
        return "Bearer " + token();
    }

    /** Returns an access token, which has at least half of its lifetime left unless the provider cannot renew it. */
    public synchronized String token() {
        long now = System.currentTimeMillis();
        boolean canWait = !tokens.hasExpired(now);
        if (!tokens.isDue(now) || (canWait && now < retryAtMillis)) {
            return tokens.access();
        }
        try {
            renew(false);
        } catch (UnavailableException e) {
            if (!canWait) {
                throw e;
            }
            retryAtMillis = System.currentTimeMillis() + RETRY_PAUSE.toMillis();
        }
        return tokens.access();
    }

    synchronized String lastToken() {
        return tokens.access();
    }

    /** Renews a token that the node has refused, as it does after a change of keys or clocks. */
    synchronized void renewRefused() {
        renew(true);
    }

    private void renew(boolean isRefused) {
        tokens = store.change(context, saved -> {
            Json login = saved.object("login");
            if (!login.text("user").equals(user)
                    || !Target.address(saved.text("server")).equals(server)) {
                throw ended("was removed or replaced");
            }
            Tokens newest = Tokens.of(login.object("tokens"));
            long now = System.currentTimeMillis();
            boolean isUsable = !newest.hasExpired(now) && !(isRefused && newest.equals(tokens));
            if (isUsable && (!newest.isDue(now) || newest.refresh().isEmpty())) {
                return newest;
            }
            String refresh = newest.refresh().orElseThrow(() -> ended("has expired"));
            try {
                Tokens renewed = providerClient(saved).renew(Provider.of(login.object("provider")), refresh);
                login.with("tokens", renewed.toJson());
                return renewed;
            } catch (ProviderClient.Refusal e) {
                throw ended("has ended at the provider (" + e.reason + ")");
            }
        });
    }

    private EndedException ended(String how) {
        return new EndedException("the sign-in of context '%s' %s; %s".formatted(context, how, advice()));
    }

    @Override
    public String toString() {
        return user + " (mq login)";
    }
}
