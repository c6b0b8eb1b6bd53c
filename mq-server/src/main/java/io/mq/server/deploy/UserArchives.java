package io.mq.server.deploy;

import io.mq.server.runtime.StartupFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** The files of {@code --deploy}, {@code --commands} and {@code --library}, validated before the server boots. */
public record UserArchives(
        List<AdapterArchive> adapters,
        List<WebApplication> applications,
        List<Path> commandFiles,
        List<Path> libraries) {

    /** The first segments of the paths that mq serves. An application there would hide them. */
    private static final Set<String> RESERVED_SEGMENTS = Set.of(
            "",
            "api",
            "console",
            "health",
            "index.html",
            "metrics",
            "openapi",
            "problem",
            "server-metrics",
            "server-openapi");

    /** Allows only characters that need no percent-encoding, because mq compares the root with undecoded paths. */
    private static final Pattern CONTEXT_ROOT = Pattern.compile("(/\\w[\\w.~-]*)+");

    /** @param deployments each is {@code FILE} or {@code FILE:CONTEXT_ROOT} */
    public static UserArchives read(List<String> deployments, List<Path> commandFiles, List<Path> libraries)
            throws StartupFailedException {
        Set<String> names = new HashSet<>(Set.of(LightEar.APPLICATION_NAME));
        List<AdapterArchive> adapters = new ArrayList<>();
        List<WebApplication> applications = new ArrayList<>();
        for (String deployment : deployments) {
            if (deployment.endsWith(".rar")) {
                AdapterArchive adapter = adapter(Path.of(deployment));
                claimName(adapter.name(), adapter.file(), names);
                adapters.add(adapter);
                continue;
            }
            WebApplication application = application(deployment);
            requireUsableRoot(application);
            requireDistinct(application, applications);
            claimName(application.name(), application.file(), names);
            applications.add(application);
        }
        for (Path file : commandFiles) {
            requireFile("--commands", file, "");
        }
        for (Path library : libraries) {
            requireFile("--library", library, ".jar");
            try {
                new ZipFile(library.toFile()).close();
            } catch (IOException e) {
                throw broken(library, e);
            }
        }
        return new UserArchives(
                List.copyOf(adapters), List.copyOf(applications), List.copyOf(commandFiles), List.copyOf(libraries));
    }

    /** Returns whether there is work for {@code ApplicationResources}. */
    public boolean hasResources() {
        return !adapters.isEmpty() || !commandFiles.isEmpty();
    }

    public boolean isMqAlone() {
        return applications.isEmpty() && !hasResources();
    }

    private static AdapterArchive adapter(Path file) throws StartupFailedException {
        requireFile("--deploy", file, ".rar");
        try {
            return AdapterArchive.read(file);
        } catch (IOException e) {
            throw broken(file, e);
        }
    }

    private static WebApplication application(String deployment) throws StartupFailedException {
        String[] parts = deployment.split("(?<=\\.war):", 2);
        Path file = Path.of(parts[0]);
        requireFile("--deploy", file, ".war", ".rar");
        try {
            return WebApplication.read(file, parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
        } catch (IOException e) {
            throw broken(file, e);
        }
    }

    private static void requireFile(String option, Path file, String... extensions) throws StartupFailedException {
        if (Stream.of(extensions).noneMatch(file.toString()::endsWith)) {
            throw badOption("%s needs a %s file, found '%s'".formatted(option, String.join(" or ", extensions), file));
        }
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw badOption("%s: there is no readable file %s; check the path and its permissions"
                    .formatted(option, file.toAbsolutePath()));
        }
    }

    private static void requireUsableRoot(WebApplication application) throws StartupFailedException {
        if (RESERVED_SEGMENTS.contains(application.contextRoot().split("/", -1)[1])) {
            throw badRoot(application, "is one of mq's own paths");
        }
        if (!CONTEXT_ROOT.matcher(application.contextRoot()).matches()) {
            throw badRoot(application, "must consist of segments of ASCII letters, digits, '_', '.', '~' and '-'");
        }
    }

    private static void requireDistinct(WebApplication application, List<WebApplication> others)
            throws StartupFailedException {
        for (WebApplication other : others) {
            if (other.contextRoot().equals(application.contextRoot())) {
                throw badRoot(application, "is already used by " + other.file());
            }
        }
    }

    private static void claimName(String name, Path file, Set<String> names) throws StartupFailedException {
        if (!names.add(name)) {
            throw badOption(
                    "the application name '%s' of %s is already in use; rename the file, or change module-name in its descriptor"
                            .formatted(name, file));
        }
    }

    private static StartupFailedException badRoot(WebApplication application, String problem) {
        return badOption("the context root %1$s of %2$s %3$s; choose another with --deploy %2$s:/PATH"
                .formatted(application.contextRoot(), application.file(), problem));
    }

    private static StartupFailedException badOption(String message) {
        return new StartupFailedException(StartupFailedException.BAD_OPTION, message);
    }

    private static StartupFailedException broken(Path file, IOException cause) {
        return new StartupFailedException(
                StartupFailedException.INTERNAL,
                "%s is not a valid archive (%s); build it again".formatted(file, cause.getMessage()));
    }
}
