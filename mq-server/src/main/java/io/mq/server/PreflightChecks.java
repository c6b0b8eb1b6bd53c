package io.mq.server;

import io.mq.server.runtime.CoreClasses;
import io.mq.server.runtime.StartupFailedException;
import io.mq.server.runtime.StartupReport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the application's preflight checks before the application server boots. */
final class PreflightChecks {

    private static final String PREFLIGHT = "io.mq.core.broker.Preflight";

    private PreflightChecks() {}

    /**
     * @return the settings that the launcher needs, by key
     * @throws StartupFailedException describing the first check that failed
     */
    static Map<String, String> run(boolean hasLibraries) throws StartupFailedException, IOException {
        Map<String, String> resolved = new HashMap<>();
        try (CoreClasses core = CoreClasses.open()) {
            Consumer<String> progress = System.err::println;
            Map<?, ?> answer = (Map<?, ?>) core.call(PREFLIGHT, "report", hasLibraries, progress);
            answer.forEach((key, value) -> resolved.put((String) key, (String) value));
        }
        StartupReport.requireNoFailure();
        return resolved;
    }
}
