package io.mq.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Keeps the optimizing compiler away from code that only a start runs. It would spend as much processor time on that code
 * as the start itself takes, and be ready when nobody needs it any more.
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
            // Other virtual machines have no such directives, and HotSpot takes no path with a quote. The start is
            // slower then.
            return;
        }
    }
}
