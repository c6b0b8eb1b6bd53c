package io.mq.client.internal.connection;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.Properties;

/** Builds the user agent by which operators recognize a client. */
final class UserAgent {

    /** Unlike the manifest, this file still has the client's version after an application has repackaged the jar. */
    private static final String MAVEN_PROPERTIES = "/META-INF/maven/io.mq/mq-client/pom.properties";

    private static final String LIBRARY =
            "mq-java" + version().map(version -> "/" + version).orElse("");

    private UserAgent() {}

    static String of(String clientName) {
        return (clientName + " " + LIBRARY).strip();
    }

    private static Optional<String> version() {
        Properties properties = new Properties();
        try (InputStream in = UserAgent.class.getResourceAsStream(MAVEN_PROPERTIES)) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.ofNullable(properties.getProperty("version"));
    }
}
