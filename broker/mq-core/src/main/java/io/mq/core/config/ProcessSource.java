package io.mq.core.config;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the configuration of this process. In order of precedence, the sources are system properties, environment
 * variables, the file that {@code mq.config} names, and the {@linkplain DirectorySettings data directory}. The order
 * and the environment variable names follow MicroProfile Config.
 */
public final class ProcessSource {

    private final Properties properties;
    private final Map<String, String> environment;

    ProcessSource(Properties properties, Map<String, String> environment) {
        this.properties = properties;
        this.environment = environment;
    }

    /** @throws StartupException if a key is unknown, a value is invalid, or the settings file is unreadable */
    public static Configuration read() {
        return new ProcessSource(System.getProperties(), System.getenv()).configuration();
    }

    /**
     * Like {@link #read()}, but with an additional configuration source. In precedence, that source ranks below the
     * {@code mq.config} file and above the settings in the data directory. The sources may be shared with other applications, so an unknown key is an error only if it looks like a mistyped setting.
     *
     * @param names the keys present in the additional source
     * @param others looks up a name in the additional source
     */
    public static Configuration read(Iterable<String> names, Function<String, Optional<String>> others) {
        return new ProcessSource(System.getProperties(), System.getenv()).sharedConfiguration(names, others);
    }

    /**
     * Like {@link #read()}, but with the given settings instead of the system properties and the environment.
     *
     * @param defaults rank below the {@code mq.config} file
     */
    public static Configuration readIsolated(Map<String, String> settings, Map<String, String> defaults) {
        Properties properties = new Properties();
        settings.forEach(properties::setProperty);
        return new ProcessSource(properties, Map.of())
                .validate(settings.keySet(), name -> Optional.ofNullable(defaults.get(name)));
    }

    /** Returns all entries of the file that {@code mq.config} names, or an empty map if that setting is not given. */
    public static Map<String, String> file() {
        return new ProcessSource(System.getProperties(), System.getenv()).readFile();
    }

    Configuration sharedConfiguration(Iterable<String> otherNames, Function<String, Optional<String>> others) {
        Set<String> names = allNames();
        otherNames.forEach(names::add);
        for (String name : names.stream().filter(Settings::isForeign).toList()) {
            System.getLogger(ProcessSource.class.getName())
                    .log(Level.WARNING, "Ignoring the {0}", Settings.unknownKey(name));
            names.remove(name);
        }
        return validate(names, others);
    }

    Configuration configuration() {
        return validate(allNames(), name -> Optional.empty());
    }

    private Set<String> allNames() {
        Set<String> names = new HashSet<>(properties.stringPropertyNames());
        names.addAll(environment.keySet());
        return names;
    }

    private Configuration validate(Set<String> names, Function<String, Optional<String>> others) {
        Map<String, String> file = readFile();
        Function<String, Optional<String>> given =
                name -> find(name).or(() -> Optional.ofNullable(file.get(name))).or(() -> others.apply(name));
        Map<String, String> directory = DirectorySettings.read(given);
        return Configuration.read(names, name -> given.apply(name).or(() -> Optional.ofNullable(directory.get(name))));
    }

    private Map<String, String> readFile() {
        String key = NodeSettings.CONFIG.key();
        String name = find(key).orElse("");
        try {
            String resolved = ValueText.resolve(name, this::find);
            return resolved.isEmpty() ? Map.of() : ConfigFile.read(Parsers.path(resolved), NodeSettings.CONFIG);
        } catch (IllegalArgumentException e) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION, "%s=%s %s".formatted(key, name, e.getMessage()), e);
        }
    }

    /**
     * Looks up a system property or environment variable. A blank variable counts as unset, because container and
     * service managers cannot always omit a variable.
     */
    private Optional<String> find(String name) {
        String underscored = name.replaceAll("[^A-Za-z0-9]", "_");
        return Optional.ofNullable(properties.getProperty(name))
                .or(() -> Stream.of(name, underscored, underscored.toUpperCase(Locale.ROOT))
                        .map(environment::get)
                        .filter(value -> value != null && !value.isBlank())
                        .findFirst());
    }
}
