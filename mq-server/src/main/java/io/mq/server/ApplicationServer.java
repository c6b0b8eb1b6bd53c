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

/** Payara Micro, and in it the application. */
final class ApplicationServer {

    private static final String APPLICATION = "mq";

    private static final String MICRO = "fish.payara.micro.impl.PayaraMicroImpl";

    /** Requests that are worked on at a time; none of them waits for a disk or a client on its thread. */
    private static final int HTTP_THREADS_MAX = 32;

    /** What comes before a request's body. */
    private static final int HTTP_HEAD_BYTES_MAX = 1 << 18;

    /** By which the application wants to be told about HTTP: {@code io.mq.web.HttpMXBean}. */
    private static final String APPLICATION_HTTP = "io.mq:type=Http";

    private static final String CONFIG = "configs.config.server-config.";

    private static final String HTTP = CONFIG + "network-config.protocols.protocol.http-listener.http.";

    private final PayaraMicroRuntime runtime;

    private ApplicationServer(PayaraMicroRuntime runtime) {
        this.runtime = runtime;
    }

    /** Boots without any application: one that is deployed during the boot, as an EAR, brings Micro down. */
    static ApplicationServer boot(RuntimeDirectory directory, Path domain, HttpAddress http)
            throws IOException, StartupFailedException {
        PayaraMicroBoot micro = load(ServerClasses.unpack(directory.unpacked()));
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
                // So that paths that are no UTF-8, and bodies where none are taken, are refused by who says why.
                HTTP + "uri-encoding=ISO-8859-1",
                HTTP + "allow-payload-for-undefined-http-methods=true",
                HTTP + "trace-enabled=true",
                // A message's headers may come in the query, each byte as three characters.
                HTTP + "header-buffer-length-bytes=" + HTTP_HEAD_BYTES_MAX,
                // The default of 4 KiB is too small for a JWT with many groups.
                HTTP + "http2-max-header-list-size-in-bytes=" + HTTP_HEAD_BYTES_MAX,
                // Responses are handed to this pool, which must not reject them. The application limits the requests.
                CONFIG + "thread-pools.thread-pool.http-thread-pool.max-queue-size=" + Integer.MAX_VALUE,
                // The application answers /metrics itself.
                CONFIG + "microprofile-metrics-configuration.endpoint=server-metrics",
                // All modules with beans say so. Without this, all libraries are searched for beans, a sixth of the
                // start.
                CONFIG + "cdi-service.enable-implicit-cdi=false",
                CONFIG + "phone-home-runtime-configuration.enabled=false");
        settings.forEach(setting -> commands.run("set", setting));
    }

    /** @throws StartupFailedException with what the application says, where it says something */
    void deploy(Path ear) throws StartupFailedException {
        boolean isDeployed = runtime.deploy(APPLICATION, "", ear.toFile());
        // A deployment that failed may well count as done.
        StartupReport.requireNoFailure();
        if (!isDeployed || StartupReport.find("grpc").isEmpty()) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "the application did not start; the log above says why");
        }
    }

    /** Stops the application, which finishes what it has begun, then the server. */
    void stop() throws BootstrapException {
        try {
            ManagementFactory.getPlatformMBeanServer().invoke(new ObjectName(APPLICATION_HTTP), "closing", null, null);
        } catch (JMException e) {
            throw new IllegalStateException("the application has no HTTP", e);
        }
        StopChatter.beforeTheApplicationStops();
        runtime.undeploy(APPLICATION);
        StopChatter.afterTheApplicationHasStopped();
        runtime.shutdown();
    }
}
