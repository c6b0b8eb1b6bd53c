package io.mq.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Excludes startup-only code from the optimizing JIT compiler. Compiling that code would use as much CPU as the startup
 * itself, and would finish only after the code is no longer needed.
 */
final class BootCompilation {

    private static final String DIRECTIVES = "boot-compilation.json";

    private BootCompilation() {}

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
