package io.mq.kafka.api;

import io.mq.core.error.UntrustedText;

/** Describes a Kafka client and the names that it chose, for the log. */
public final class ClientText {

    private ClientText() {}

    public static String quoted(String text) {
        return "'" + UntrustedText.printable(text) + "'";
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
