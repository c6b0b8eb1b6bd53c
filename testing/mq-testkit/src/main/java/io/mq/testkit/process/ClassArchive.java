package io.mq.testkit.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Records a class data sharing (CDS) archive for runs that start a server many times. Startup takes a quarter less
 * time, because classes are not parsed and verified again.
 */
public final class ClassArchive {

    /** How long to wait for the server to exit. The JVM writes the archive during its exit. */
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(3);

    /** The archive saves more time than recording it takes only if a run has more server starts than this. */
    private static final int STARTS_MIN = 10;

    private ClassArchive() {}

    /** Returns whether an archive shortens a run with this number of starts. */
    public static boolean isWorthIt(int starts) {
        return starts > STARTS_MIN && !SharedClassArchive.isEnabled();
    }

    /** Starts and stops a server to record the archive, and returns options that use it. */
    public static ServerOptions record(ServerOptions options) throws IOException, InterruptedException {
        Path archive = options.directory().resolve("classes.jsa");
        record(options, archive, server -> {});
        return use(options, archive);
    }

    /** Requests that make a server load more classes than its startup does. */
    interface Training {
        void run(ServerProcess server) throws IOException, InterruptedException;
    }

    static void record(ServerOptions options, Path archive, Training training)
            throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(
                options.withJvm("-XX:ArchiveClassesAtExit=" + archive).withJvm("-Xlog:cds=error"))) {
            training.run(server);
            server.terminate();
            if (server.awaitExit(EXIT_TIMEOUT).isEmpty()) {
                throw new IOException("the server did not exit within " + EXIT_TIMEOUT);
            }
        }
    }

    static ServerOptions use(ServerOptions options, Path archive) {
        // At a fixed address, the JVM need not patch the archive's pointers, and all servers share its pages.
        return options.withJvm("-XX:SharedArchiveFile=" + archive)
                .withJvm("-XX:+UnlockDiagnosticVMOptions")
                .withJvm("-XX:ArchiveRelocationMode=0");
    }
}
