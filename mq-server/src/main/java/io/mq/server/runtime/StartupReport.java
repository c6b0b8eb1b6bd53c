package io.mq.server.runtime;

import java.util.Optional;

/**
 * Reads the startup results that the application publishes as system properties. The application has its own
 * {@code StartupReport} class, which writes the properties and documents their format.
 */
public final class StartupReport {

    private static final String PREFIX = "io.mq.startup.";

    private StartupReport() {}

    public static void requireNoFailure() throws StartupFailedException {
        String failure = System.getProperty(PREFIX + "failure");
        if (failure != null) {
            int space = failure.indexOf(' ');
            throw new StartupFailedException(
                    Integer.parseInt(failure.substring(0, space)), failure.substring(space + 1));
        }
    }

    /** Tells the application that the boot is over, so that a cluster node may be given shards. */
    public static void complete() {
        System.setProperty(PREFIX + "complete", "true");
    }

    public static Optional<String> find(String fact) {
        return Optional.ofNullable(System.getProperty(PREFIX + fact));
    }
}
