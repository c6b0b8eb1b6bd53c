package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PrivateFiles;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Spelling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Stores contexts (named connection settings) in a file that only its owner can read:
 *
 * <pre>{"current": "prod", "contexts": {"prod": {"server": …, "grpc": …, "ca": …, "user": …, "secret": …}}}</pre>
 */
public final class ContextStore {

    private final Path file;
    private final Json content;

    private ContextStore(Path file, Json content) {
        this.file = file;
        this.content = content;
    }

    public static ContextStore open(Shell shell) {
        Path file = shell.variable("XDG_CONFIG_HOME")
                .map(Path::of)
                .orElse(Path.of(shell.variable("HOME").orElse(System.getProperty("user.home")), ".config"))
                .resolve("mq/contexts.json");
        if (!Files.exists(file)) {
            return new ContextStore(file, Json.empty());
        }
        try {
            return new ContextStore(
                    file,
                    Json.parse(Files.readString(file))
                            .orElseThrow(
                                    () -> ExitException.failed(file + " is not valid JSON; fix or delete the file")));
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
        Json saved = content.object("contexts").object(known(name));
        return new Target(
                Target.address(saved.text("server")),
                saved.find("grpc"),
                saved.find("ca").map(Path::of),
                saved.find("secret").map(secret -> new Credentials(saved.find("user"), secret)));
    }

    public void put(String name, Target target) {
        Json saved =
                Json.of("server", target.server()).with("grpc", target.grpc().orElse(null));
        target.authorities().ifPresent(pem -> {
            // Validate the CA file now, so that an invalid file does not make every later command fail.
            TrustedAuthorities.context(pem);
            saved.with("ca", pem.toAbsolutePath());
        });
        target.credentials()
                .ifPresent(who -> saved.with("user", who.user().orElse(null)).with("secret", who.secret()));
        content.with("contexts", content.object("contexts").with(name, saved));
        save();
    }

    public void use(Optional<String> name) {
        content.with("current", name.map(this::known).orElse(null));
        save();
    }

    public void delete(String name) {
        content.object("contexts").with(known(name), null);
        content.with("current", current().filter(other -> !other.equals(name)).orElse(null));
        save();
    }

    private String known(String name) {
        if (!names().contains(name)) {
            throw ExitException.usageError("context '%s' does not exist; %s"
                    .formatted(name, Spelling.advice(name, names(), "'mq context list' shows the saved contexts")));
        }
        return name;
    }

    private void save() {
        try {
            if (!Files.isDirectory(file.getParent())) {
                Files.createDirectories(file.getParent());
            }
            PrivateFiles.write(file, content + "\n");
        } catch (IOException e) {
            throw ExitException.failed(file + " cannot be written", e);
        }
    }
}
