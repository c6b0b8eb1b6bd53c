package io.mq.jms.internal.jndi;

import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * A connection factory's URL, translated from the notation of Artemis and ActiveMQ, such as
 * {@code (tcp://a:50051,tcp://b:50051)?type=XA_CF}.
 *
 * @param url the URL in mq's notation
 * @param xa whether the option {@code type} asks for an XA factory
 */
public record FactoryUrl(String url, boolean xa) {

    private static final Pattern TYPE = Pattern.compile("(QUEUE_|TOPIC_)?(XA_)?CF");
    private static final Map<String, String> SYNONYMS = Map.of(
            "sslEnabled",
            "tls",
            "deserializationAllowList",
            "allowedClasses",
            "deserializationWhiteList",
            "allowedClasses");

    /** Leaves unknown schemes and options in place, for the connection factory to refuse. */
    public static FactoryUrl parse(String text) {
        String[] parts = text.strip().split("\\?", 2);
        String servers =
                parts[0].replaceFirst("^(?:failover:)?\\((.*)\\)$", "$1").replace("tcp://", "");
        StringJoiner options = new StringJoiner("&");
        boolean xa = false;
        for (String option : parts.length == 1 ? new String[0] : parts[1].split("[&;]")) {
            String name = option.split("=", 2)[0];
            if (option.startsWith("type=")) {
                xa = isXa(option.substring("type=".length()));
            } else {
                options.add(SYNONYMS.getOrDefault(name, name) + option.substring(name.length()));
            }
        }
        return new FactoryUrl(servers + "?" + options, xa);
    }

    private static boolean isXa(String type) {
        if (!TYPE.matcher(type).matches()) {
            throw new IllegalArgumentException(
                    "the option type is '" + type + "', expected CF or XA_CF, optionally after QUEUE_ or TOPIC_");
        }
        return type.endsWith("XA_CF");
    }
}
