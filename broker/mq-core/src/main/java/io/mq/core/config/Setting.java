package io.mq.core.config;

import java.util.Locale;
import java.util.function.Function;

/**
 * The definition of one configuration key, including the text shown in {@code docs/reference/configuration.md}.
 *
 * @param key for example {@code mq.limits.message-bytes-max}
 * @param type a human-readable name of the value's type
 * @param defaultText the default, as it would be written in a file
 * @param bounds a human-readable description of the valid values
 * @param meaning a short description of the setting
 * @param parser converts text to a value, or throws an {@link IllegalArgumentException} that describes the error
 */
public record Setting<T>(
        String key, String type, String defaultText, String bounds, String meaning, Function<String, T> parser) {

    /** Returns the command-line option for this setting, such as {@code --limits-message-bytes-max}. */
    public String option() {
        return "--" + key.substring(Configuration.PREFIX.length()).replace('.', '-');
    }

    /** Returns the environment variable for this setting, such as {@code MQ_LIMITS_MESSAGE_BYTES_MAX}. */
    public String variable() {
        return key.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
    }

    /** Returns whether the value is the path of a file or directory. */
    boolean isPath() {
        return type.equals("path");
    }

    /** Removes secrets from a value, so that an error can quote it. */
    String redact(String text) {
        return type.equals("key") ? "(hidden)" : text.replaceFirst("://.*@", "://(hidden)@");
    }

    T parse(String text) {
        return parser.apply(text.strip());
    }
}
