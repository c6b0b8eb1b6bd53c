package io.mq.core.config;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the settings that {@code mq secure} writes to {@code security/mq.properties} in the data directory. Every other
 * configuration source takes precedence over this file.
 */
final class DirectorySettings {

    private static final String FOLDER = "security";
    private static final String FILE = "mq.properties";

    private DirectorySettings() {}

    /**
     * @param given looks up a name in all other configuration sources; also used to look up {@code mq.data-dir}
     * @return the values by key, with relative paths resolved against the file's directory
     * @throws StartupException if the {@code security} directory exists but its settings file is missing or invalid
     */
    static Map<String, String> read(Function<String, Optional<String>> given) {
        Optional<Path> directory = dataDirectory(given);
        if (directory.isEmpty()) {
            return Map.of();
        }
        Path folder = directory.get().resolve(FOLDER).toAbsolutePath();
        Map<String, String> values =
                new HashMap<>(ConfigFile.readBelow(folder, FILE, NodeSettings.CONFIG, NodeSettings.DATA_DIR));
        Map<String, String> written = Map.copyOf(values);
        Function<String, Optional<String>> source =
                name -> given.apply(name).or(() -> Optional.ofNullable(written.get(name)));
        for (Setting<?> setting : Settings.all()) {
            if (setting.isPath()) {
                values.computeIfPresent(setting.key(), (key, text) -> located(folder, key, text, source));
            }
        }
        return values;
    }

    /**
     * Returns the data directory, or empty if the setting is invalid. {@link Configuration#read} reports that error.
     */
    private static Optional<Path> dataDirectory(Function<String, Optional<String>> given) {
        Setting<Path> setting = NodeSettings.DATA_DIR;
        try {
            String text = given.apply(setting.key()).orElse(setting.defaultText());
            return Optional.of(setting.parse(ValueText.resolve(text, given)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String located(Path folder, String key, String text, Function<String, Optional<String>> source) {
        try {
            String path = ValueText.resolve(text, source);
            return path.isEmpty() ? path : folder.resolve(Parsers.path(path)).toString();
        } catch (IllegalArgumentException e) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "%s: %s=%s %s".formatted(folder.resolve(FILE), key, text, e.getMessage()),
                    e);
        }
    }
}
