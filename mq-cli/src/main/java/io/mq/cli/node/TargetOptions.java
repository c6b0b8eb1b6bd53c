package io.mq.cli.node;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import java.util.Optional;
import java.nio.file.Path;
import picocli.CommandLine.ScopeType;
import io.mq.cli.shell.Shell;

/** Says which node is meant. Options come before the environment, and that before the current context. */
public final class TargetOptions {

    private static final String USUAL_SERVER = "http://127.0.0.1:8080";

    private final Shell shell;

    @Option(names = {"--server", "-s", "--url"}, paramLabel = "URL", scope = ScopeType.INHERIT,
            description = "A node's HTTP address. Default: MQ_SERVER, the context's, or " + USUAL_SERVER + ".")
    private String server;

    @Option(names = "--context", paramLabel = "CONTEXT", scope = ScopeType.INHERIT,
            description = "A saved address with its sign-in. Default: MQ_CONTEXT, or the current one.")
    private String context;

    @Option(names = "--ca", paramLabel = "FILE", scope = ScopeType.INHERIT,
            description = "The authorities, as PEM, that may vouch for the node. Default: those that Java trusts.")
    private Path authorities;

    @Option(names = "--grpc", paramLabel = "HOST:PORT", scope = ScopeType.INHERIT, description = "Its gRPC address, where a tunnel or proxy has another than the node tells.")
private String grpc;

@Mixin
    private final SignIn signIn = new SignIn();

    public TargetOptions(Shell shell) {
        this.shell = shell;
    }

    /** May ask for a password. */
    public Target resolve() {
        return over(contextName().map(name -> ContextStore.open(shell).get(name)));
    }

    /** What the options say, with the rest from a saved target. */
    public Target over(Optional<Target> saved) {
        return new Target(
                Optional.ofNullable(server)
                        .map(Target::address)
                        .or(() -> saved.map(Target::server))
                        .orElseGet(() -> Target.address(shell.variable("MQ_SERVER").orElse(USUAL_SERVER))),
                Optional.ofNullable(grpc).or(() -> saved.flatMap(Target::grpc)), Optional.ofNullable(authorities).or(() -> saved.flatMap(Target::authorities)),
                signIn.credentials(shell).or(() -> saved.flatMap(Target::credentials)));
    }

    /** What has chosen the node, unless its address is on the command line or is the usual one. */
    public Optional<String> redirection() {
        if (server != null) {
            return Optional.empty();
        }
        return contextName().map(name -> "context " + name).or(() -> shell.variable("MQ_SERVER").map(url -> "MQ_SERVER"));
    }

    /** An address that is given gets no context's secret, unless {@code --context} says so. */
    private Optional<String> contextName() {
        if (context != null || server != null || shell.variable("MQ_SERVER").isPresent()) {
            return Optional.ofNullable(context);
        }
        return shell.variable("MQ_CONTEXT").or(() -> ContextStore.open(shell).current());
    }
}
