package io.mq.ejb.derby;

import io.mq.core.error.Deployment;
import java.io.PrintWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Enumeration;
import java.util.Properties;
import org.apache.derby.iapi.jdbc.AuthenticationService;
import org.apache.derby.iapi.jdbc.InternalDriver;
import org.apache.derby.iapi.services.monitor.ModuleFactory;
import org.apache.derby.iapi.services.monitor.Monitor;
import org.apache.derby.impl.services.jmxnone.NoManagementService;

/**
 * Starts and stops the Derby engine, which all databases of a class loader share.
 *
 * <p>Derby's public API configures an engine only through system properties, which every other Derby in the JVM reads
 * too. This class therefore boots the engine through Derby's internal API, and answers its property lookups itself.
 *
 * <p>If the application server supplies the Derby classes, or the engine is already running, the engine belongs to
 * someone else. mq then opens its databases in that engine, and neither configures nor stops it.
 */
final class DerbySystem {

    private static final Logger LOG = System.getLogger(DerbySystem.class.getName());

    /**
     * The size of Derby's page cache, in 4 KiB pages. A small cache suffices, because checkpoint pages are not read
     * again until the next start.
     */
    private static final int PAGE_CACHE_PAGES = 200;

    /** The SQL state with which Derby reports that the engine has stopped. */
    private static final String ENGINE_IS_DOWN = "XJ015";

    private static boolean isLogDiscarded;
    private static boolean isStarted;

    private DerbySystem() {}

    static synchronized void discardLog() {
        isLogDiscarded = true;
    }

    /**
     * Starts the engine unless it is running.
     *
     * @param directory the directory for {@code derby.log}, which Derby would otherwise write to the working directory
     */
    static synchronized void start(Path directory) {
        if (!Deployment.contains(InternalDriver.class) || InternalDriver.activeDriver() != null) {
            return;
        }
        Properties settings = new Properties();
        settings.setProperty("derby.storage.pageCacheSize", Integer.toString(PAGE_CACHE_PAGES));
        if (isLogDiscarded) {
            settings.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream");
        } else {
            settings.setProperty(
                    "derby.stream.error.file",
                    directory.resolve("derby.log").toAbsolutePath().toString());
        }
        Monitor.startMonitor(modules(settings), new PrintWriter(System.err, true, Charset.defaultCharset()));
        isStarted = true;
    }

    /** Returns the modules that Derby's {@code JDBCBoot} starts, but without MBeans. */
    private static Properties modules(Properties settings) {
        @SuppressWarnings("serial")
        Properties modules = new Properties() {
            // Serves as a boot hook. Derby calls this after creating its monitor, which answers property lookups, and
            // before reading the log settings.
            @Override
            public Enumeration<?> propertyNames() {
                if (!Proxy.isProxyClass(Monitor.getMonitor().getClass())) {
                    replaceSettings(settings);
                }
                return super.propertyNames();
            }
        };
        modules.setProperty("derby.service.jdbc", InternalDriver.class.getName());
        modules.setProperty("derby.service.authentication", AuthenticationService.MODULE);
        modules.setProperty("derby.module.mgmt", NoManagementService.class.getName());
        return modules;
    }

    /** Hides system properties and {@code derby.properties}, which could name another engine's log or turn off fsync. */
    private static void replaceSettings(Properties settings) {
        ModuleFactory monitor = Monitor.getMonitor();
        InvocationHandler lookups = (proxy, method, arguments) -> {
            try {
                return switch (method.getName()) {
                    case "getJVMProperty" -> null;
                    case "getApplicationProperties" -> settings;
                    default -> method.invoke(monitor, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        Monitor.clearMonitor();
        Monitor.setMonitor((ModuleFactory) Proxy.newProxyInstance(
                ModuleFactory.class.getClassLoader(), new Class<?>[] {ModuleFactory.class}, lookups));
    }

    /** Ends the engine's threads, closes its log and deregisters its JDBC driver, if this class started the engine. */
    static synchronized void stop() {
        if (!isStarted) {
            return;
        }
        isStarted = false;
        try (Connection unexpected = InternalDriver.activeDriver()
                .connect("jdbc:derby:;shutdown=true;deregister=true", new Properties(), 0)) {
            LOG.log(Level.WARNING, "Derby did not stop: {0}", unexpected);
        } catch (SQLException e) {
            if (!ENGINE_IS_DOWN.equals(e.getSQLState())) {
                LOG.log(Level.WARNING, "Derby did not stop; restart the server to release its memory", e);
            }
        }
    }
}
