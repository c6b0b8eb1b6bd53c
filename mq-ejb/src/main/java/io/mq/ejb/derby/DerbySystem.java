package io.mq.ejb.derby;

import java.nio.file.Path;
import java.util.Properties;

/** Sets the system properties that Derby reads once, when the JVM's first database is opened. */
final class DerbySystem {

    /**
     * The size of Derby's page cache, in 4 KiB pages. A small cache suffices, because checkpoint pages are not read
     * again until the next start.
     */
    private static final int PAGE_CACHE_PAGES = 200;

    private static final String LOG_METHOD = "derby.stream.error.method";

    private DerbySystem() {}

    static void discardLog() {
        System.setProperty(LOG_METHOD, "java.io.OutputStream.nullOutputStream");
    }

    /**
     * @param directory the directory for {@code derby.log}, which Derby would otherwise write to the working directory
     */
    static void configure(Path directory) {
        Properties system = System.getProperties();
        // Do not set a log file after discardLog(), because the file setting would take precedence.
        if (!system.containsKey(LOG_METHOD)) {
            system.putIfAbsent(
                    "derby.stream.error.file", directory.resolve("derby.log").toString());
        }
        system.putIfAbsent("derby.storage.pageCacheSize", Integer.toString(PAGE_CACHE_PAGES));
    }
}
