package io.mq.jms.internal.client;

import io.mq.client.MqClient;
import java.io.Serializable;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The configuration of a connection. Immutable.
 *
 * @param values the options that are set
 * @param clock null for the system clock, as in a factory that was serialized without one
 */
public record Options(List<String> addresses, Map<Option, String> values, Clock clock) implements Serializable {
    public static final Options DEFAULTS = new Options(List.of("localhost:50051"), Map.of(), null);

    public Options {
        addresses = List.copyOf(addresses);
        values = Map.copyOf(values);
        clock = Objects.requireNonNullElse(clock, Clock.systemUTC());
    }

    /** Returns a copy with the URL's addresses and options. Errors do not quote the URL, which may hold a password. */
    public Options withUrl(String url) {
        if (url == null) {
            return new Options(DEFAULTS.addresses, values, clock);
        }
        String[] parts = url.split("\\?", 2);
        if (parts[0].matches(".*[/(@;&=].*")) {
            throw new IllegalArgumentException(
                    "expected a URL of the form host:port[,host:port...][?name=value&...], without a scheme such as tcp://");
        }
        List<String> servers =
                Arrays.stream(parts[0].split(",", -1)).map(String::strip).toList();
        MqClient.Builder unusedAfterValidation = MqClient.forAddresses(servers);
        Options result = new Options(servers, values, clock);
        if (parts.length == 1 || parts[1].isEmpty()) {
            return result;
        }
        for (String pair : parts[1].split("[&;]", -1)) {
            String[] nameAndValue = pair.split("=", 2);
            if (nameAndValue.length < 2) {
                throw new IllegalArgumentException(
                        "an option in the URL has no value; write name=value, and within a value %26 for & and %3B for ;");
            }
            result = result.with(Option.named(nameAndValue[0]), decode(nameAndValue[1]));
        }
        return result;
    }

    private static String decode(String value) {
        // URLDecoder's own error would quote a part of the value.
        if (value.matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
            throw new IllegalArgumentException("a value in the URL is not percent-encoded; write %25 for %");
        }
        // A plus sign is common in passwords and tokens, so it does not stand for a space.
        return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Returns a copy with this value. Null or an empty string restores the default. */
    public Options with(Option option, String value) {
        Map<Option, String> changed = new EnumMap<>(Option.class);
        changed.putAll(values);
        if (value == null || value.isEmpty()) {
            changed.remove(option);
        } else {
            option.check(value);
            changed.put(option, value);
        }
        return new Options(addresses, changed, clock);
    }

    /** Returns a copy with these credentials. Without a user, the configured credentials stay. */
    public Options withUser(String user, String password) {
        return user == null || user.isEmpty() ? this : with(Option.USER, user).with(Option.PASSWORD, password);
    }

    /** Returns the option's value or its default, which may be null. */
    public String text(Option option) {
        return values.getOrDefault(option, option.defaultValue());
    }

    public boolean flag(Option option) {
        return Boolean.parseBoolean(text(option));
    }

    public int number(Option option) {
        return Integer.parseInt(text(option));
    }

    public Duration millis(Option option) {
        return Duration.ofMillis(number(option));
    }

    /** Returns how long sends and acknowledgements are retried, which matches the client's time for a commit. */
    public Duration retryTimeout() {
        return millis(Option.REQUEST_TIMEOUT_MILLIS).multipliedBy(3);
    }

    /** Leaves out the values, which may be secret. */
    @Override
    public String toString() {
        return String.join(",", addresses);
    }
}
