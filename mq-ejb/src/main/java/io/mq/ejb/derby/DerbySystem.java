package io.mq.ejb.derby;

import java.nio.file.Path;
import java.util.Properties;

/** Sets the system properties that Derby reads once, when the JVM's first database is opened. */
final class DerbySystem {

    /** Pages of 4 KiB. A checkpoint writes its pages once; they are not read again before the next start. */
    private static final int PAGE_CACHE_PAGES = 200;

    private static final String LOG_METHOD = "derby.stream.error.method";

    private DerbySystem() {}

    static void discardLog() {
        System.setProperty(LOG_METHOD, "java.io.OutputStream.nullOutputStream");
    }

    /** @param directory where Derby writes its log, which it would put into the working directory otherwise */
    static void configure(Path directory) {
        Properties system = System.getProperties();
        // A file would take precedence over the method by which an inspection discards the log.
        if (!system.containsKey(LOG_METHOD)) {
            system.putIfAbsent(
                    "derby.stream.error.file", directory.resolve("derby.log").toString());
        }
        system.putIfAbsent("derby.storage.pageCacheSize", Integer.toString(PAGE_CACHE_PAGES));
    }
}
