package io.mq.cluster;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/** Sets process-wide state before the first test, so that it does not depend on which class runs first. */
public final class ProcessSetup implements Extension {

    /**
     * The Ratis loggers to silence, because they print every setting at startup and a stack trace for each lost
     * request. The list also keeps them from being garbage-collected, which would reset their level.
     */
    private static final List<Logger> NOISY_LOGGERS = Stream.of(
                    "org.apache.ratis.grpc.server",
                    "org.apache.ratis.grpc.GrpcConfigKeys",
                    "org.apache.ratis.server.RaftServerConfigKeys")
            .map(Logger::getLogger)
            .toList();

    static {
        NOISY_LOGGERS.forEach(logger -> logger.setLevel(Level.SEVERE));
        // By default, Awaitility fails a waiting test if any thread throws, even a thread of another test. Turn that
        // off.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}
