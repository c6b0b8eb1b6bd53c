package io.mq.server.runtime;

import java.net.UnknownHostException;

/** Payara resolves the machine's own host name at the end of its boot, whatever addresses mq uses. */
public final class LocalHost {

    private LocalHost() {}

    /** Explains a failed boot if that lookup caused it. */
    public static void throwIfUnresolvable(Exception failure) throws StartupFailedException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                throw new StartupFailedException(
                        StartupFailedException.INTERNAL,
                        "this machine's host name does not resolve (%s); add the name to the line for 127.0.0.1 in /etc/hosts, or to DNS"
                                .formatted(cause.getMessage()));
            }
        }
    }
}
