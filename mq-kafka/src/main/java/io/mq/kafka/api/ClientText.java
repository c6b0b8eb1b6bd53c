package io.mq.kafka.api;

import java.util.regex.Pattern;

/** Puts text that a client chose into the log, where it must neither start a line nor fill the disk. */
public final class ClientText {

    private static final int CHARS_MAX = 300;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ClientText() {}

    public static String printable(String text) {
        return UNPRINTABLE
                .matcher(text.substring(0, Math.min(text.length(), CHARS_MAX)))
                .replaceAll("?");
    }

    public static String quoted(String text) {
        return "'" + printable(text) + "'";
    }

    /** Names the caller, who need not have signed in. Omits the port, which changes with each connection. */
    public static String describe(Call call) {
        String user = call.session() == null ? "" : call.session().userName();
        return "the Kafka client %s%s at %s"
                .formatted(
                        quoted(call.clientId()),
                        user.isEmpty() ? "" : " of user " + quoted(user),
                        call.clientAddress().getAddress().getHostAddress());
    }
}
