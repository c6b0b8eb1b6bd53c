package io.mq.server.boot;

import fish.payara.micro.BootstrapException;
import fish.payara.micro.ClusterCommandResult;
import fish.payara.micro.PayaraMicroRuntime;
import fish.payara.micro.boot.AdminCommandRunner;
import fish.payara.micro.boot.PayaraMicroBoot;
import io.mq.server.deploy.AdapterArchive;
import io.mq.server.deploy.LightEar;
import io.mq.server.deploy.UserArchives;
import io.mq.server.deploy.WebApplication;
import io.mq.server.runtime.LocalHost;
import io.mq.server.runtime.RuntimeDirectory;
import io.mq.server.runtime.StartupFailedException;
import io.mq.server.runtime.StartupReport;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;

/** Boots Payara Micro, and deploys and stops mq and the user's applications in it. */
final class ApplicationServer {

    /** The system property that lists the context roots whose requests mq's hooks in the HTTP listener must skip. */
    private static final String CONTEXT_ROOTS = "io.mq.launcher.applications";

    private static final String MICRO = "fish.payara.micro.impl.PayaraMicroImpl";

    private static final String POLICY = "org.glassfish.exousia.modules.def.DefaultPolicy";

    /** The size of the HTTP thread pool. A small pool is enough, because requests never block on a disk or a client. */
    private static final int HTTP_THREADS_MAX = 32;

    /** The maximum size of the request line and headers. */
    private static final int HTTP_HEAD_BYTES_MAX = 1 << 18;

    /** The JMX name of {@code io.mq.web.grizzly.HttpMXBean}, through which the application is notified of a shutdown. */
    private static final String APPLICATION_HTTP = "io.mq:type=Http";

    private static final String CONFIG = "configs.config.server-config.";

    private static final String HTTP = CONFIG + "network-config.protocols.protocol.http-listener.http.";

    private static final String ADAPTER_VISIBILITY = CONFIG + "connector-service.class-loading-policy=";

    /** Settings that suit mq, but would change the behaviour of other applications. */
    private static final List<String> SETTINGS_FOR_MQ_ALONE = List.of(
            // Let non-UTF-8 paths, unexpected request bodies and TRACE reach mq, which rejects them with a useful error
            // message.
            HTTP + "uri-encoding=ISO-8859-1",
            HTTP + "allow-payload-for-undefined-http-methods=true",
            HTTP + "trace-enabled=true",
            // Payara would compile the Jakarta EE schemas again for each descriptor that it reads.
            CONFIG + "admin-service.das-config.deploy-xml-validation=none",
            CONFIG + "cdi-service.enable-implicit-cdi=false");

    private final PayaraMicroRuntime runtime;
    private final AdminCommandRunner commands;

    /** The names of the user's deployed applications, newest first. */
    private final Deque<String> deployed = new ArrayDeque<>();

    private ApplicationServer(PayaraMicroRuntime runtime, AdminCommandRunner commands) {
        this.runtime = runtime;
        this.commands = commands;
    }

    /** Boots Payara Micro without an application, because Payara crashes if an EAR is deployed during the boot. */
    static ApplicationServer boot(RuntimeDirectory directory, Path domain, HttpAddress http, UserArchives archives)
            throws IOException, StartupFailedException {
        // Tells the application that it may configure this JVM and Payara's HTTP listener.
        System.setProperty("io.mq.launcher", "true");
        System.setProperty("mq.context-root", "/");
        // This check rejects non-ASCII bytes, which browsers send in cookies. The application installs its own check.
        System.getProperties()
                .putIfAbsent("org.glassfish.grizzly.http.STRICT_HEADER_VALUE_VALIDATION_RFC_9110", "false");
        // Payara's own launcher sets these. Without them, there is no policy that enforces an application's roles.
        System.getProperties().putIfAbsent("jakarta.security.jacc.PolicyFactory.provider", POLICY + "Factory");
        System.getProperties().putIfAbsent("jakarta.security.jacc.policy.provider", POLICY);
        List<WebApplication> applications = archives.applications();
        boolean isMqAlone = archives.isMqAlone();
        PayaraMicroBoot micro = load(ServerClassLoader.unpack(directory.unpacked(), isMqAlone));
        micro.setRootDir(domain.toFile());
        micro.setLogPropertiesFile(
                directory.extract("mq/logging.properties", "logging.properties").toFile());
        micro.setPrintLogo(false);
        micro.setNoHazelcast(true);
        micro.setHttpPort(http.port());
        if (isMqAlone) {
            micro.setMaxHttpThreads(HTTP_THREADS_MAX);
            try (InputStream defaults = RuntimeDirectory.resource("io/mq/server/default-web.xml")) {
                Files.copy(
                        defaults,
                        Files.createDirectories(domain.resolve("config")).resolve("default-web.xml"));
            }
        } else if (!applications.isEmpty()) {
            System.setProperty(
                    CONTEXT_ROOTS,
                    applications.stream().map(WebApplication::contextRoot).collect(Collectors.joining(",")));
        }
        micro.setPreBootHandler(commands -> configure(commands, http, isMqAlone));
        // Keep the command runner for deployments, because PayaraMicroRuntime.deploy discards their results.
        AtomicReference<AdminCommandRunner> runner = new AtomicReference<>();
        micro.setPostBootHandler(runner::set);
        try {
            PayaraMicroRuntime runtime = micro.bootStrap();
            if (!isMqAlone) {
                // Move the applications' document aside, because mq serves /openapi. The setting needs a booted server.
                runner.get().run("set-openapi-configuration", "--endpoint=server-openapi");
            }
            return new ApplicationServer(runtime, runner.get());
        } catch (BootstrapException e) {
            LocalHost.throwIfUnresolvable(e);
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

    private static void configure(AdminCommandRunner commands, HttpAddress http, boolean isMqAlone) {
        List<String> settings = List.of(
                CONFIG + "network-config.network-listeners.network-listener.http-listener.address=" + http.listenHost(),
                // Allow a long request line. A REST publish may put message headers in the query string, where
                // percent-encoding can triple their size.
                HTTP + "header-buffer-length-bytes=" + HTTP_HEAD_BYTES_MAX,
                // Raise the HTTP/2 header limit, because the default of 4 KiB is too small for a JWT with many groups.
                HTTP + "http2-max-header-list-size-in-bytes=" + HTTP_HEAD_BYTES_MAX,
                // Despite its name, this limits the requests per connection. With the default of 250, a busy publisher
                // would repeat its TLS handshake many times a second.
                HTTP + "max-connections=-1",
                // Make the HTTP pool's queue unbounded. Responses are completed on this pool, so it must never reject a
                // task. The application itself limits the number of requests.
                CONFIG + "thread-pools.thread-pool.http-thread-pool.max-queue-size=" + Integer.MAX_VALUE,
                // Move Payara's metrics endpoint aside, because the application serves /metrics itself.
                CONFIG + "microprofile-metrics-configuration.endpoint=server-metrics",
                CONFIG + "phone-home-runtime-configuration.enabled=false");
        settings.forEach(setting -> commands.run("set", setting));
        if (isMqAlone) {
            SETTINGS_FOR_MQ_ALONE.forEach(setting -> commands.run("set", setting));
        } else {
            // Hide the libraries of resource adapters from mq, where they would replace its own.
            commands.run("set", ADAPTER_VISIBILITY + "derived");
        }
    }

    /** @throws StartupFailedException with mq's own error message, if it reported one */
    void deployMq(Path ear) throws IOException, StartupFailedException {
        Runnable startServing = StartupResponses.install(ear, classLoader());
        // Disable implicit bean discovery, because every module with beans has a beans.xml. Scanning all other
        // libraries would take a sixth of the startup time.
        Optional<String> failure = tryDeploy(LightEar.APPLICATION_NAME, ear, "--properties=implicitCdiEnabled=false");
        StartupReport.requireNoFailure();
        if (failure.isPresent() || StartupReport.find("grpc").isEmpty()) {
            throw notDeployed("mq.ear", failure.orElse("the gRPC server did not start"));
        }
        startServing.run();
    }

    void deploy(WebApplication application) throws StartupFailedException {
        deploy(application.name(), application.file(), "--contextroot=" + application.contextRoot());
    }

    void deploy(AdapterArchive adapter) throws StartupFailedException {
        // Restore Payara Micro's default for the applications. mq already has its class loader.
        run(List.of("set", ADAPTER_VISIBILITY + "global"));
        deploy(adapter.name(), adapter.file(), "--properties=implicitCdiEnabled=false");
    }

    private void deploy(String name, Path archive, String option) throws StartupFailedException {
        ConsoleFilter.showApplications();
        Optional<String> failure = tryDeploy(name, archive, option);
        if (failure.isPresent()) {
            throw notDeployed(archive.toString(), failure.get());
        }
        deployed.push(name);
    }

    /** Runs an asadmin command. An error does not repeat the arguments, which may contain a password. */
    void run(List<String> command) throws StartupFailedException {
        ClusterCommandResult result =
                commands.run(command.get(0), command.stream().skip(1).toArray(String[]::new));
        if (result.getExitStatus() == ClusterCommandResult.ExitStatus.FAILURE) {
            String report = result.getOutput()
                    .replaceFirst("^PlainTextActionReporterFAILURE", "")
                    .replaceAll("\\s+", " ")
                    .strip();
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "the command %s has failed: %s".formatted(command.get(0), report));
        }
    }

    ClassLoader classLoader() {
        return runtime.getClass().getClassLoader();
    }

    /** Returns the cause if the deployment fails. Whatever part of the archive had started is then stopped. */
    private Optional<String> tryDeploy(String name, Path archive, String option) {
        try (DeploymentErrors errors = DeploymentErrors.watch()) {
            ClusterCommandResult result = commands.run(
                    "deploy",
                    "--availabilityenabled=true",
                    "--name=" + name,
                    option,
                    archive.toAbsolutePath().toString());
            Optional<String> cause = errors.findCause(result);
            if (cause.isPresent() && result.getExitStatus() != ClusterCommandResult.ExitStatus.FAILURE) {
                runtime.undeploy(name);
            }
            return cause;
        }
    }

    private static StartupFailedException notDeployed(String archive, String cause) {
        return new StartupFailedException(
                StartupFailedException.INTERNAL,
                "cannot deploy %s: %s; see the log above for details".formatted(archive, cause));
    }

    /**
     * Undeploys the user's applications, which can still call the broker while they stop. Then undeploys mq, which first
     * finishes its calls in progress, and shuts down Payara.
     */
    void stop() throws BootstrapException {
        ShutdownNoise.beforeTheApplicationStops();
        // Payara refuses to undeploy an adapter without its pools.
        deployed.forEach(name -> commands.run("undeploy", "--cascade=true", name));
        try {
            ManagementFactory.getPlatformMBeanServer().invoke(new ObjectName(APPLICATION_HTTP), "closing", null, null);
        } catch (JMException e) {
            throw new IllegalStateException("the application has no HTTP listener", e);
        }
        runtime.undeploy(LightEar.APPLICATION_NAME);
        ShutdownNoise.afterTheApplicationHasStopped();
        runtime.shutdown();
    }
}
