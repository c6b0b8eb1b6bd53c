package io.mq.server.boot;

import io.mq.server.runtime.RuntimeDirectory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/** Directs the JIT compiler's effort during startup to the code that will serve clients. */
final class BootCompilation {

    /** The warm-up writes far less. On a fuller disk, the recovery may need all the space. */
    private static final long WARM_UP_FREE_BYTES = 512L << 20;

    private static final String DIRECTIVES = "boot-compilation.json";

    private BootCompilation() {}

    /**
     * Gives the application a directory for its warm-up, which the next start deletes if this process is killed. With one
     * core, the warm-up would delay the start by all its CPU time. Without the optimizing compiler, it gains little.
     */
    static void requestWarmUp(RuntimeDirectory directory, Path domain) {
        boolean optimizes = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .noneMatch(option -> option.matches("-Xint|-XX:TieredStopAtLevel=[0-3]"));
        if (optimizes
                && Runtime.getRuntime().availableProcessors() > 1
                && directory.usableBytes() >= WARM_UP_FREE_BYTES) {
            System.setProperty(
                    "io.mq.launcher.warm-up", domain.resolve("warm-up").toString());
        }
    }

    /**
     * Excludes startup-only code from the optimizing compiler. Compiling that code would use as much CPU as the startup
     * itself, and would finish only after the code is no longer needed.
     */
    static void limit(RuntimeDirectory directory) throws IOException {
        Path directives = directory.extract("io/mq/server/" + DIRECTIVES, DIRECTIVES);
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "compilerDirectivesAdd",
                            new Object[] {new String[] {'"' + directives.toString() + '"'}},
                            new String[] {String[].class.getName()});
        } catch (JMException | JMRuntimeException e) {
            // Ignore the failure, because it only makes the startup slower. It occurs on JVMs other than HotSpot, and
            // when the path contains a quote.
            return;
        }
    }
}
