package io.mq.core.capacity;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user of a limit, and the amount that it holds.
 *
 * @param name a phrase for the operator, such as {@code topic 'orders'}
 */
public record Holder(String name, long amount) {

    private static final String ANONYMOUS = "anonymous clients";

    /** The start of a name's generated part: a digit, or a hexadecimal word with a digit. */
    private static final Pattern GENERATED = Pattern.compile("(?<![A-Za-z])[A-Fa-f]*[0-9]|[0-9]");

    public static Holder topic(String name, long amount) {
        return new Holder("topic '" + name + "'", amount);
    }

    public static Holder group(String name, long amount) {
        return new Holder("group '" + name + "'", amount);
    }

    public static Holder user(String name, long amount) {
        return new Holder(name.isEmpty() ? ANONYMOUS : "user '" + name + "'", amount);
    }

    public static Stream<Holder> users(Map<String, Long> amounts) {
        return amounts.entrySet().stream().map(each -> user(each.getKey(), each.getValue()));
    }

    public boolean isSignedIn() {
        return !name.equals(ANONYMOUS);
    }

    /** @param address a socket address or its text, whose port is left out */
    public static Holder host(Object address, long amount) {
        String host = address instanceof InetSocketAddress socket
                ? socket.getHostString()
                : String.valueOf(address).replaceFirst("^([^:]*|\\[.*]):[0-9]+$", "$1");
        return new Holder("host " + host, amount);
    }

    /** Counts a topic or group under its name without the generated part, which identifies the application. */
    public static Holder byPrefix(String plural, String name, long amount) {
        Matcher generated = GENERATED.matcher(name);
        String pattern = generated.find() ? name.substring(0, generated.start()) + "*" : name;
        return new Holder(plural + " named '" + pattern + "'", amount);
    }

    /** Adds up the amounts of each name, and returns the largest sum. */
    public static Optional<Holder> largest(Stream<Holder> holders) {
        return holders.collect(Collectors.toMap(Holder::name, Holder::amount, Long::sum)).entrySet().stream()
                .filter(sum -> sum.getValue() > 0)
                .max(Map.Entry.comparingByValue())
                .map(sum -> new Holder(sum.getKey(), sum.getValue()));
    }
}
