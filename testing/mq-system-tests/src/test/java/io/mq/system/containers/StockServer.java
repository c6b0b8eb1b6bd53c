package io.mq.system.containers;

import io.mq.system.Archives;
import io.mq.testkit.process.Jcmd;
import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** An unmodified Payara in its own process. It listens only on loopback, and runs {@link Neighbour} from its start. */
public abstract class StockServer implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** The directory into which Maven copies the servers. */
    static final Path DISTRIBUTIONS = Path.of(System.getProperty("mq.system.stock-servers"));

    static final List<String> JVM_OPTIONS = Stream.concat(
                    ServerOptions.QUICK_COMPILER.stream(),
                    Stream.of(
                            "-Xms1g",
                            "-Xmx1g",
                            // Copy the objects that survive a collection as rarely as possible.
                            "-Xmn400m",
                            "-XX:MaxTenuringThreshold=1",
                            "-XX:+UseSerialGC",
                            "-XX:MetaspaceSize=256m",
                            "-XX:+UnlockDiagnosticVMOptions",
                            "-XX:-BytecodeVerificationRemote",
                            "-XX:+UnlockExperimentalVMOptions",
                            "-XX:SymbolTableSize=1048576",
                            // Caches hold class loaders through soft references, which would look like leaks.
                            "-XX:SoftRefLRUPolicyMSPerMB=0"))
            .toList();

    private static final Path JDK = Path.of(System.getProperty("java.home"));

    final Path directory;
    final int httpPort = Ports.free();

    private Optional<Process> process = Optional.empty();

    StockServer(Path directory) {
        this.directory = directory;
    }

    /** Installs the server, and returns the arguments of the {@code java} command that runs it in the foreground. */
    abstract List<String> install(Path postBootCommands) throws IOException;

    /** Starts a deployment without waiting, so that several servers can deploy at once. */
    abstract void deploy(String name, Path archive) throws IOException;

    abstract void awaitDeployment() throws IOException;

    abstract void undeploy(String name) throws IOException;

    public void undeploy() throws IOException {
        undeploy("mq");
    }

    public void deploy(Archive<?> archive) throws IOException {
        deploy("mq", archive);
    }

    void deploy(String name, Archive<?> archive) throws IOException {
        Path file = directory.resolve(archive.getName());
        if (!Files.exists(file)) {
            Archives.write(archive, file);
        }
        deploy(name, file);
    }

    /**
     * Launches the server without waiting for it.
     *
     * @param settings stored in the domain's configuration, where only MicroProfile Config can find them
     */
    void launch(Map<String, String> settings) throws IOException {
        Files.createDirectories(log().getParent());
        Files.deleteIfExists(log());
        Path neighbour = Files.createDirectories(directory).resolve("neighbour.war");
        ShrinkWrap.create(WebArchive.class)
                .addClass(Neighbour.class)
                .as(ZipExporter.class)
                .exportTo(neighbour.toFile());
        List<String> commands = new ArrayList<>();
        settings.forEach((key, value) -> commands.add(
                "set-config-property --source=domain --propertyName=%s --propertyValue=%s".formatted(key, value)));
        commands.add("deploy " + neighbour);
        process = Optional.of(java(install(Files.write(directory.resolve("post-boot.txt"), commands))));
    }

    /** Starts a JVM whose output is appended to the log. */
    Process java(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(JDK.resolve("bin/java").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().put("JAVA_HOME", JDK.toString());
        return builder.start();
    }

    /** Waits for a condition, but fails at once if the server exits. */
    ConditionFactory await() {
        return Awaitility.await("see " + log())
                .atMost(TIMEOUT)
                .failFast(
                        "the server has exited; see " + log(),
                        () -> !process.orElseThrow().isAlive());
    }

    /** Writes a heap dump beside the log, and returns its path. */
    Path dumpHeap() throws IOException {
        Path dump = log().resolveSibling(directory.getFileName() + ".hprof");
        new Jcmd(JDK.resolve("bin/jcmd")).dumpHeap(process.orElseThrow().pid(), dump);
        return dump;
    }

    Path log() {
        return Path.of("target", "stock-logs", directory.getFileName() + ".log").toAbsolutePath();
    }

    String url() {
        return "http://127.0.0.1:" + httpPort;
    }

    @Override
    public void close() {
        process.ifPresent(parent -> {
            parent.descendants().forEach(ProcessHandle::destroyForcibly);
            parent.destroyForcibly().onExit().join();
        });
    }
}
