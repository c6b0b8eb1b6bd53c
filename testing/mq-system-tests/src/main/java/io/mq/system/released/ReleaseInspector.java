package io.mq.system.released;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Starts a server on the data of a released version, and records how its APIs and commands respond. Results are
 * returned as a map whose keys are the file names of the release's recording, such as {@code rest.txt}.
 */
public final class ReleaseInspector {

    static final String SINGLE_NODE = "single-node";
    static final String CLUSTER_NODE = "cluster-node";
    static final String STORE_SUFFIX = "-store.zip";

    private static final String NODE_ID = "n1";

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private final Path recorded;
    private final Path work;
    private ServerCheck afterwards = server -> {};
    private Optional<UnaryOperator<String>> cliHelp = Optional.empty();

    /** A further check of a running server. */
    public interface ServerCheck {
        void run(ServerProcess server) throws Exception;
    }

    /**
     * Creates an inspector for one release.
     *
     * @param recorded the directory with the data archives, and the requests and commands to run
     * @param work an empty directory for data
     */
    public ReleaseInspector(Path recorded, Path work) {
        this.recorded = recorded;
        this.work = work;
    }

    /** Sets an action to run on each server after its responses have been recorded. */
    public ReleaseInspector then(ServerCheck more) {
        afterwards = more;
        return this;
    }

    /**
     * Avoids starting a JVM for each help command of the CLI.
     *
     * @param help returns the output for the given arguments, and throws unless the exit status is 0
     */
    public ReleaseInspector withCliHelp(UnaryOperator<String> help) {
        cliHelp = Optional.of(help);
        return this;
    }

    private Map<String, Promises> finish(ServerProcess server, Map<String, Promises> found) throws Exception {
        afterwards.run(server);
        return found;
    }

    /** Starts a single node on the release's data, and records its responses. */
    public Map<String, Promises> singleNode() throws Exception {
        ServerOptions options = options(SINGLE_NODE, SINGLE_NODE);
        try (ServerProcess server = ServerProcess.start(options)) {
            return finish(
                    server,
                    Map.of(
                            SINGLE_NODE + ".txt",
                            Contents.read(server),
                            "rest.txt",
                            RestPromises.of(server.httpUrl(), headings("rest.txt")),
                            "commands.txt",
                            CommandPromises.of(
                                    options(SINGLE_NODE, "commands"),
                                    headings("commands.txt"),
                                    server.httpUrl(),
                                    cliHelp)));
        }
    }

    /** Starts the first node of a new cluster on data that a single node wrote, and records the data that it serves. */
    public Map<String, Promises> grownNode() throws Exception {
        try (ServerProcess server = ServerProcess.start(inCluster(options(SINGLE_NODE, "grown-node")))) {
            awaitMember(server);
            return finish(server, Map.of(SINGLE_NODE + ".txt", Contents.read(server)));
        }
    }

    /** Starts a node on the data that the release wrote in a cluster, and records its responses. */
    public Map<String, Promises> clusterNode() throws Exception {
        try (ServerProcess server = ServerProcess.start(inCluster(options(CLUSTER_NODE, CLUSTER_NODE)))) {
            awaitMember(server);
            return finish(
                    server,
                    Map.of(
                            CLUSTER_NODE + ".txt",
                            Contents.read(server),
                            "cluster-rest.txt",
                            RestPromises.of(server.httpUrl(), headings("cluster-rest.txt")),
                            "metrics.txt",
                            MetricPromises.of(metrics(server))));
        }
    }

    /** Reads the settings and error reasons from the reference pages. */
    public static Map<String, Promises> pages(Path docs) throws IOException {
        return Map.of("settings.txt", PagePromises.settings(docs), "errors.txt", PagePromises.errors(docs));
    }

    private Iterable<String> headings(String file) throws IOException {
        return Promises.read(recorded.resolve(file)).headings();
    }

    /** Returns options with the settings that the release's data needs, such as its master key. */
    ServerOptions serverIn(String directory) {
        ServerOptions options = ServerOptions.in(work.resolve(directory));
        Path settings = recorded.resolve("server.properties").toAbsolutePath();
        return Files.exists(settings) ? options.with("mq.config", settings.toString()) : options;
    }

    static Path storeOf(ServerOptions options) {
        return options.directory().resolve("store");
    }

    static ServerOptions withStore(ServerOptions options) throws IOException {
        return options.with(
                "mq.store.url", Files.createDirectories(storeOf(options)).toString());
    }

    /** Unpacks a node's data, and its object store if the release has one. */
    ServerOptions options(String archive, String directory) throws IOException {
        ServerOptions options = serverIn(directory);
        DataArchive.unpack(recorded.resolve(archive + ".zip"), options.dataDirectory());
        Path store = recorded.resolve(archive + STORE_SUFFIX);
        if (Files.exists(store)) {
            DataArchive.unpack(store, storeOf(options));
            options = withStore(options);
        }
        // Keep idempotent producers for ten years, so that those in an old recording have not expired.
        return options.with("mq.producers.expiration", "3650d");
    }

    /**
     * Disables authentication, although the node still stores its users. A cluster with authentication needs
     * certificates, and certificates saved in a recording would eventually expire.
     */
    static ServerOptions withoutSignIn(ServerOptions options) {
        return options.with("mq.access.sign-in", "off");
    }

    private static ServerOptions inCluster(ServerOptions options) {
        String cluster = "127.0.0.1:" + Ports.freeInARow(2);
        return withoutSignIn(options)
                .withArguments(
                        "--addr",
                        "127.0.0.1:" + Ports.free(),
                        "--http-addr",
                        "127.0.0.1:" + Ports.free(),
                        "--data-dir",
                        "data",
                        "--node-id",
                        NODE_ID,
                        "--cluster-addr",
                        cluster,
                        "--cluster-seeds",
                        cluster);
    }

    /**
     * Waits until the node passes its readiness check. The "is ready" line on standard output is not enough, because a
     * cluster node prints it before a leader is elected.
     */
    private static void awaitMember(ServerProcess server) throws IOException, InterruptedException {
        HttpResponse<String> health =
                poll(server.httpUrl() + "/health/ready", response -> response.statusCode() == 200);
        if (health.statusCode() != 200) {
            throw new IOException("the node is not ready after %d s; /health/ready returned %d %s%n%s"
                    .formatted(WAIT_MAX.toSeconds(), health.statusCode(), health.body(), server.errors()));
        }
    }

    /**
     * Returns the metrics page. A node omits {@code mq_group_lag_seconds} when sampling it takes too long, so this
     * method polls until that metric appears. After a timeout it returns the incomplete page, and the comparison with
     * the release reports the missing metric.
     */
    private static String metrics(ServerProcess server) throws IOException, InterruptedException {
        return poll(server.httpUrl() + "/metrics", response -> response.body().contains("mq_group_lag_seconds{"))
                .body();
    }

    /** Returns the first response that matches, or the last one after the timeout. */
    private static HttpResponse<String> poll(String url, Predicate<HttpResponse<String>> isAwaited)
            throws IOException, InterruptedException {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
        long end = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            if (isAwaited.test(response) || System.nanoTime() - end > 0) {
                return response;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
