package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PrivateFiles;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Spelling;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stores contexts (named connection settings) in a file that only its owner can read:
 *
 * <pre>{"current": "prod", "contexts": {"prod": {"server": …, "grpc": …, "ca": …, "user": …, "secret": …}}}</pre>
 *
 * After {@code mq login}, a context has {@code "login": {"user": …, "provider": …, "tokens": …}} instead of a user and a
 * secret, and perhaps {@code "providerCa"}. Each change reads the file again under a lock, so it undoes no other.
 */
public final class ContextStore {

    private final Path file;
    private volatile Json content;

    private ContextStore(Path file) {
        this.file = file;
        this.content = read(file);
    }

    public static ContextStore open(Shell shell) {
        return new ContextStore(shell.variable("XDG_CONFIG_HOME")
                .map(Path::of)
                .orElse(Path.of(shell.variable("HOME").orElse(System.getProperty("user.home")), ".config"))
                .resolve("mq/contexts.json"));
    }

    private static Json read(Path file) {
        if (!Files.exists(file)) {
            return Json.empty();
        }
        try {
            return Json.parse(Files.readString(file))
                    .orElseThrow(() -> ExitException.failed(file + " is not valid JSON; fix or delete the file"));
        } catch (IOException e) {
            throw ExitException.failed(file + " cannot be read", e);
        }
    }

    public List<String> names() {
        return content.object("contexts").names().stream().sorted().toList();
    }

    public Optional<String> current() {
        return content.find("current");
    }

    public Target get(String name) {
        Json saved = entry(known(name));
        return new Target(
                Target.address(saved.text("server")),
                saved.find("grpc"),
                saved.find("ca").map(Path::of),
                saved.has("login")
                        ? Optional.of(new SavedLogin(this, name, saved))
                        : saved.find("secret").map(secret -> new Credentials.Fixed(saved.find("user"), secret)));
    }

    boolean hasLogin(String name) {
        return entry(name).has("login");
    }

    /** Returns the contexts of a server, the current one first. */
    Stream<String> namesFor(URI server) {
        return Stream.concat(current().stream(), names().stream()).filter(name -> pointsTo(name, server));
    }

    /** Returns a context of the server, or an unused name. A context with a password or an API token keeps that. */
    public String nameForLogin(URI server) {
        String host = server.getHost().replaceAll("^\\W+|]", "").replace(':', '-');
        Stream<String> unused = Stream.iterate(1, number -> number + 1)
                .map(number -> number == 1 ? host : host + "-" + number)
                .filter(name -> !names().contains(name));
        return namesFor(server)
                .filter(this::hasLogin)
                .findFirst()
                .or(() -> namesFor(server)
                        .filter(name -> !entry(name).has("secret"))
                        .findFirst())
                .orElseGet(() -> unused.findFirst().orElseThrow());
    }

    Optional<Path> providerAuthorities(String name, URI server) {
        return entry(name)
                .find("providerCa")
                .filter(pem -> pointsTo(name, server))
                .map(Path::of);
    }

    /** Saves a context. It keeps its login, unless the target has another server or credentials of its own. */
    public void put(String name, Target target) {
        Json saved = toJson(target);
        change(() -> {
            if (pointsTo(name, target.server()) && !saved.has("secret")) {
                saved.with("login", hasLogin(name) ? entry(name).object("login") : null)
                        .with("providerCa", entry(name).find("providerCa").orElse(null));
            }
            return content.with("contexts", content.object("contexts").with(name, saved));
        });
    }

    void putLogin(String name, Target target, Optional<Path> providerAuthorities, Json login) {
        Json saved = toJson(target)
                .with(
                        "providerCa",
                        providerAuthorities.map(Path::toAbsolutePath).orElse(null))
                .with("login", login);
        change(() -> content.with("contexts", content.object("contexts").with(name, saved)));
    }

    private static Json toJson(Target target) {
        Json saved =
                Json.of("server", target.server()).with("grpc", target.grpc().orElse(null));
        target.authorities().ifPresent(pem -> {
            // Validate the CA file now, so that an invalid file does not make every later command fail.
            TrustedAuthorities.context(pem);
            saved.with("ca", pem.toAbsolutePath());
        });
        if (target.credentials().orElse(null) instanceof Credentials.Fixed who) {
            saved.with("user", who.user().orElse(null)).with("secret", who.secret());
        }
        return saved;
    }

    public void use(Optional<String> name) {
        change(() -> content.with("current", name.map(this::known).orElse(null)));
    }

    public void delete(String name) {
        change(() -> {
            content.object("contexts").with(known(name), null);
            return content.with(
                    "current", current().filter(other -> !other.equals(name)).orElse(null));
        });
    }

    /** Lets the function modify the newest entry of a context, which is empty if the context has been deleted. */
    <T> T change(String name, Function<Json, T> modification) {
        return change(() -> modification.apply(entry(name)));
    }

    private <T> T change(Supplier<T> modification) {
        return ContextLock.holding(file.resolveSibling("contexts.lock"), () -> {
            content = read(file);
            String before = content.toString();
            T result = modification.get();
            if (!content.toString().equals(before)) {
                save();
            }
            return result;
        });
    }

    private Json entry(String name) {
        return content.object("contexts").object(name);
    }

    private boolean pointsTo(String name, URI server) {
        return entry(name).find("server").map(Target::address).equals(Optional.of(server));
    }

    String known(String name) {
        if (!names().contains(name)) {
            throw ExitException.usageError("context '%s' does not exist; %s"
                    .formatted(name, Spelling.advice(name, names(), "'mq context list' shows the saved contexts")));
        }
        return name;
    }

    private void save() {
        try {
            PrivateFiles.write(file, content + "\n");
        } catch (IOException e) {
            throw ExitException.failed(file + " cannot be written", e);
        }
    }
}
