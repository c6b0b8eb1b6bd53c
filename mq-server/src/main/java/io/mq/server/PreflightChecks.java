package io.mq.server;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Runs the application's preflight checks before the application server boots. */
final class PreflightChecks {

    private static final String PREFLIGHT = "io.mq.core.broker.Preflight";

    private PreflightChecks() {}

    /**
     * @return the settings that the launcher needs, by key
     * @throws StartupFailedException describing the first check that failed
     */
    static Map<String, String> run() throws StartupFailedException, IOException {
        Map<String, String> resolved = new HashMap<>();
        try (CoreClasses core = CoreClasses.open()) {
            Map<?, ?> answer = (Map<?, ?>) core.call(PREFLIGHT, "report");
            answer.forEach((key, value) -> resolved.put((String) key, (String) value));
        }
        StartupReport.requireNoFailure();
        return resolved;
    }
}
