package io.mq.core.config;

import io.mq.core.access.SignIn;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The validated value of every {@link Settings setting}. Immutable. */
public final class Configuration {

    /** The prefix of every mq key. An unknown key with this prefix is an error. */
    public static final String PREFIX = "mq.";

    private final Map<Setting<?>, Object> values;
    private final Set<Setting<?>> given;

    private Configuration(Map<Setting<?>, Object> values, Set<Setting<?>> given) {
        this.values = Map.copyOf(values);
        this.given = Set.copyOf(given);
    }

    /**
     * Reads all settings.
     *
     * @param names the keys present in the sources, used to detect unknown mq keys; unrelated keys are ignored
     * @param source returns the configured text for a key; also used to resolve <code>${NAME}</code> references in
     *     values
     * @throws StartupException listing every key that is unknown or has an invalid value
     */
    public static Configuration read(Iterable<String> names, Function<String, Optional<String>> source) {
        List<String> errors = new ArrayList<>();
        names.forEach(name -> Settings.mistake(name).ifPresent(errors::add));
        Map<Setting<?>, Object> values = new HashMap<>();
        Set<Setting<?>> given = new HashSet<>();
        for (Setting<?> setting : Settings.all()) {
            Optional<String> text = source.apply(setting.key());
            text.ifPresent(t -> given.add(setting));
            try {
                values.put(
                        setting,
                        setting.parse(
                                text.isPresent() ? ValueText.resolve(text.get(), source) : setting.defaultText()));
            } catch (IllegalArgumentException e) {
                errors.add("%s=%s %s (expected: %s, %s)"
                        .formatted(
                                setting.key(),
                                setting.redact(text.orElse("")),
                                e.getMessage(),
                                setting.type(),
                                setting.bounds()));
            }
        }
        if (!errors.isEmpty()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    String.join("; ", errors) + "; see docs/reference/configuration.md");
        }
        Configuration configuration = new Configuration(values, given);
        return AccessSettings.hasWayToSignIn(configuration) ? configuration.withWayToSignIn() : configuration;
    }

    /** Returns a configuration that requires sign-in, unless {@code mq.access.sign-in} is set. */
    public Configuration withWayToSignIn() {
        if (isGiven(AccessSettings.SIGN_IN)) {
            return this;
        }
        Map<Setting<?>, Object> changed = new HashMap<>(values);
        changed.put(AccessSettings.SIGN_IN, SignIn.REQUIRED);
        return new Configuration(changed, given);
    }

    /** Returns the mode that the settings name or imply, or empty if sign-in is off only by default. */
    public Optional<SignIn> signIn() {
        return Optional.of(get(AccessSettings.SIGN_IN))
                .filter(mode -> mode != SignIn.OFF || isGiven(AccessSettings.SIGN_IN));
    }

    @SuppressWarnings("unchecked") // Each value comes from the parser of its own setting.
    public <T> T get(Setting<T> setting) {
        Object value = values.get(setting);
        if (value == null) {
            throw new IllegalStateException(
                    "%s belongs to a group that is missing in Settings.GROUPS".formatted(setting.key()));
        }
        return (T) value;
    }

    /** Returns true if the setting was configured explicitly, and false if it has its default. */
    public boolean isGiven(Setting<?> setting) {
        return given.contains(setting);
    }
}
