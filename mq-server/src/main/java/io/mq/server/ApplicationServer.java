package io.mq.server;

import fish.payara.micro.BootstrapException;
import fish.payara.micro.PayaraMicroRuntime;
import fish.payara.micro.boot.AdminCommandRunner;
import fish.payara.micro.boot.PayaraMicroBoot;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/** Boots Payara Micro, and deploys and stops the mq application in it. */
final class ApplicationServer {

    private static final String APPLICATION = "mq";

    private static final String MICRO = "fish.payara.micro.impl.PayaraMicroImpl";

    /** The size of the HTTP thread pool. A small pool is enough, because requests never block on a disk or a client. */
    private static final int HTTP_THREADS_MAX = 32;

    /** The maximum size of the request line and headers. */
    private static final int HTTP_HEAD_BYTES_MAX = 1 << 18;

    /** The JMX name of {@code io.mq.web.grizzly.HttpMXBean}, through which the application is notified of a shutdown. */
    private static final String APPLICATION_HTTP = "io.mq:type=Http";

    private static final String CONFIG = "configs.config.server-config.";

    private static final String HTTP = CONFIG + "network-config.protocols.protocol.http-listener.http.";

    private final PayaraMicroRuntime runtime;

    private ApplicationServer(PayaraMicroRuntime runtime) {
        this.runtime = runtime;
    }

    /** Boots Payara Micro without an application, because Payara crashes if an EAR is deployed during the boot. */
    static ApplicationServer boot(RuntimeDirectory directory, Path domain, HttpAddress http)
            throws IOException, StartupFailedException {
        // Tells the application that it may configure this JVM and Payara's HTTP listener.
        System.setProperty("io.mq.launcher", "true");
        System.setProperty("mq.context-root", "/");
        PayaraMicroBoot micro = load(ServerClassLoader.unpack(directory.unpacked()));
        micro.setRootDir(domain.toFile());
        micro.setLogPropertiesFile(
                directory.extract("mq/logging.properties", "logging.properties").toFile());
        micro.setPrintLogo(false);
        micro.setNoHazelcast(true);
        micro.setHttpPort(http.port());
        micro.setMaxHttpThreads(HTTP_THREADS_MAX);
        micro.setPreBootHandler(commands -> configure(commands, http));
        try {
            return new ApplicationServer(micro.bootStrap());
        } catch (BootstrapException e) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "the application server did not start: " + e);
        }
    }

    private static PayaraMicroBoot load(ClassLoader classes) throws StartupFailedException {
        Thread.currentThread().setContextClassLoader(classes);
        try {
            return (PayaraMicroBoot)
                    classes.loadClass(MICRO).getMethod("getInstance").invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "the application server cannot be loaded: " + e);
        }
    }

    private static void configure(AdminCommandRunner commands, HttpAddress http) {
        List<String> settings = List.of(
                CONFIG + "network-config.network-listeners.network-listener.http-listener.address=" + http.listenHost(),
                // Let non-UTF-8 paths, unexpected request bodies and TRACE reach the application, which rejects them
                // with a useful error message.
                HTTP + "uri-encoding=ISO-8859-1",
                HTTP + "allow-payload-for-undefined-http-methods=true",
                HTTP + "trace-enabled=true",
                // Allow a long request line. A REST publish may put message headers in the query string, where
                // percent-encoding can triple their size.
                HTTP + "header-buffer-length-bytes=" + HTTP_HEAD_BYTES_MAX,
                // Raise the HTTP/2 header limit, because the default of 4 KiB is too small for a JWT with many groups.
                HTTP + "http2-max-header-list-size-in-bytes=" + HTTP_HEAD_BYTES_MAX,
                // Make the HTTP pool's queue unbounded. Responses are completed on this pool, so it must never reject a
                // task. The application itself limits the number of requests.
                CONFIG + "thread-pools.thread-pool.http-thread-pool.max-queue-size=" + Integer.MAX_VALUE,
                // Move Payara's metrics endpoint aside, because the application serves /metrics itself.
                CONFIG + "microprofile-metrics-configuration.endpoint=server-metrics",
                // Disable implicit bean discovery, because every module with beans has a beans.xml. Scanning all other
                // libraries would take a sixth of the startup time.
                CONFIG + "cdi-service.enable-implicit-cdi=false",
                CONFIG + "phone-home-runtime-configuration.enabled=false");
        settings.forEach(setting -> commands.run("set", setting));
    }

    /** @throws StartupFailedException with the application's own error message, if it reported one */
    void deploy(Path ear) throws StartupFailedException {
        boolean isDeployed = runtime.deploy(APPLICATION, "", ear.toFile());
        // Check the application's own report too, because Payara may report a failed deployment as successful.
        StartupReport.requireNoFailure();
        if (!isDeployed || StartupReport.find("grpc").isEmpty()) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "the application did not start; see the log above for the cause");
        }
    }

    /** Undeploys the application, which first finishes its calls in progress, and then shuts down Payara. */
    void stop() throws BootstrapException {
        try {
            ManagementFactory.getPlatformMBeanServer().invoke(new ObjectName(APPLICATION_HTTP), "closing", null, null);
        } catch (JMException e) {
            throw new IllegalStateException("the application has no HTTP listener", e);
        }
        ShutdownNoise.beforeTheApplicationStops();
        runtime.undeploy(APPLICATION);
        ShutdownNoise.afterTheApplicationHasStopped();
        runtime.shutdown();
    }
}
