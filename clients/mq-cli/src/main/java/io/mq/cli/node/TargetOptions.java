package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Shell;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options that select the node to connect to. Options take precedence, then environment variables, and then the
 * current context (the saved connection settings).
 */
public final class TargetOptions {

    private static final String DEFAULT_SERVER = "http://127.0.0.1:8080";

    private final Shell shell;

    @Option(
            names = {"--server", "-s", "--url"},
            paramLabel = "URL",
            scope = ScopeType.INHERIT,
            description =
                    "A node's HTTP address. Default: MQ_SERVER, the context's address, or " + DEFAULT_SERVER + ".")
    private String server;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            scope = ScopeType.INHERIT,
            description = "Use the address and credentials of this context. Default: MQ_CONTEXT, or the current"
                    + " context.")
    private String context;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "A PEM file of trusted CA certificates. Default: Java's trust store.")
    private Path authorities;

    @Option(
            names = "--grpc",
            paramLabel = "HOST:PORT",
            scope = ScopeType.INHERIT,
            description = "Override the gRPC address that the node advertises, for use with a tunnel or proxy.")
    private String grpc;

    @Mixin
    private final CredentialOptions signIn = new CredentialOptions();

    public TargetOptions(Shell shell) {
        this.shell = shell;
    }

    /** Returns the selected node and credentials. May prompt for a password. */
    public Target resolve() {
        return mergeWith(contextName()
                .or(this::loginForAddress)
                .or(this::defaultContextForAddress)
                .map(name -> ContextStore.open(shell).get(name)));
    }

    /** Returns the node to sign in to, without credentials. The context need not exist. */
    public Target resolveForLogin() {
        if (signIn.isGiven()) {
            throw ExitException.usageError(
                    "'mq login' signs in with a browser; 'mq context add NAME' saves a password or a token");
        }
        ContextStore store = ContextStore.open(shell);
        return amend(contextName()
                .filter(store.names()::contains)
                .or(() -> Optional.of(store.nameForLogin(givenAddress())).filter(store.names()::contains))
                .or(this::defaultContextForAddress)
                .map(name -> store.get(name).with(Optional.empty())));
    }

    /** Returns the context that {@code --context} or MQ_CONTEXT selects. */
    public Optional<String> namedContext() {
        return context != null || shell.variable("MQ_CONTEXT").isPresent() ? contextName() : Optional.empty();
    }

    /** Returns the selected context, if it has a login. */
    public Optional<String> signedInContext() {
        ContextStore store = ContextStore.open(shell);
        return contextName().or(this::loginForAddress).map(store::known).filter(store::hasLogin);
    }

    /** Finds the context of an earlier {@code mq login} to exactly the address that the command is about to use. */
    private Optional<String> loginForAddress() {
        return contextForAddress((store, name) -> !signIn.isGiven() && store.hasLogin(name));
    }

    /** Returns MQ_CONTEXT or the current context, if it has exactly the address that the command is about to use. */
    private Optional<String> defaultContextForAddress() {
        return contextForAddress(
                (store, name) -> shell.variable("MQ_CONTEXT").or(store::current).equals(Optional.of(name)));
    }

    private Optional<String> contextForAddress(BiPredicate<ContextStore, String> isWanted) {
        URI address = givenAddress();
        try {
            ContextStore store = ContextStore.open(shell);
            return store.namesFor(address)
                    .filter(name -> isWanted.test(store, name))
                    .findFirst();
        } catch (ExitException e) {
            // A command that names its server does not depend on the file.
            return Optional.empty();
        }
    }

    private URI givenAddress() {
        return Target.address(
                server != null ? server : shell.variable("MQ_SERVER").orElse(DEFAULT_SERVER));
    }

    /**
     * Applies the options to a saved target. If the server address changes, all saved settings are discarded, so that
     * the old secret is not sent to the new server.
     */
    public Target amend(Optional<Target> saved) {
        return mergeWith(
                saved.filter(former -> server == null || Target.address(server).equals(former.server())));
    }

    /** Builds a target from the options, using the saved target for any values not given. */
    private Target mergeWith(Optional<Target> saved) {
        return new Target(
                Optional.ofNullable(server)
                        .map(Target::address)
                        .or(() -> saved.map(Target::server))
                        .orElseGet(this::givenAddress),
                Optional.ofNullable(grpc).or(() -> saved.flatMap(Target::grpc)),
                Optional.ofNullable(authorities).or(() -> saved.flatMap(Target::authorities)),
                signIn.credentials(shell).or(() -> saved.flatMap(Target::credentials)));
    }

    /**
     * Returns the context or environment variable that selected the node, or empty if the address came from
     * {@code --server} or is the default.
     */
    public Optional<String> implicitSource() {
        if (server != null) {
            return Optional.empty();
        }
        return contextName()
                .map(name -> "context " + name)
                .or(() -> shell.variable("MQ_SERVER").map(url -> "MQ_SERVER"));
    }

    /**
     * Returns the name of the saved context to use. If {@code --server} or MQ_SERVER gives an address, that is only
     * the one that {@code --context} names. This keeps a saved secret from being sent to another server.
     */
    private Optional<String> contextName() {
        if (context != null || server != null || shell.variable("MQ_SERVER").isPresent()) {
            return Optional.ofNullable(context);
        }
        return shell.variable("MQ_CONTEXT").or(() -> ContextStore.open(shell).current());
    }
}
