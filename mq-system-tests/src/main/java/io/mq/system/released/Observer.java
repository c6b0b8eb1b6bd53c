package io.mq.system.released;

import io.grpc.StatusException;
import io.mq.system.process.Ports;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Looks at a version of mq as its users do, on data that the released one has stored. What it finds goes by the names of the
 * files in which it is recorded.
 */
public final class Observer {

    static final String SINGLE_NODE = "single-node";
    static final String CLUSTER_NODE = "cluster-node";

    private static final String NODE_ID = "n1";

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private final Path recorded;
    private final Path work;
    private Consumer<ServerProcess> afterwards = server -> {};

    /**
     * @param recorded the directory with the archives, and with the requests and commands to try
     * @param work an empty directory for data
     */
    public Observer(Path recorded, Path work) {
        this.recorded = recorded;
        this.work = work;
    }

    /** Has more done with each server when all has been looked at. */
    public Observer then(Consumer<ServerProcess> more) {
        afterwards = more;
        return this;
    }

    private Map<String, Promises> finish(ServerProcess server, Map<String, Promises> found) {
        afterwards.accept(server);
        return found;
    }

    /** Of a node without a cluster. */
    public Map<String, Promises> singleNode()
            throws IOException, InterruptedException, StatusException, TimeoutException {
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
                                    options(SINGLE_NODE, "commands"), headings("commands.txt"), server.httpUrl())));
        }
    }

    /** Of the same node when it has become the first one of a cluster. */
    public Map<String, Promises> grownNode()
            throws IOException, InterruptedException, StatusException, TimeoutException {
        try (ServerProcess server = ServerProcess.start(inCluster(options(SINGLE_NODE, "grown-node")))) {
            awaitMember(server);
            return finish(server, Map.of(SINGLE_NODE + ".txt", Contents.read(server)));
        }
    }

    /** Of a node that has always had a cluster. */
    public Map<String, Promises> clusterNode()
            throws IOException, InterruptedException, StatusException, TimeoutException {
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

    /** Of what the reference says. */
    public static Map<String, Promises> pages(Path docs) throws IOException {
        return Map.of("settings.txt", PagePromises.settings(docs), "errors.txt", PagePromises.errors(docs));
    }

    private Iterable<String> headings(String file) throws IOException {
        return Promises.read(recorded.resolve(file)).headings();
    }

    /** A server with the settings that the release's data needs, such as its master key. */
    ServerOptions serverIn(String directory) {
        ServerOptions options = ServerOptions.in(work.resolve(directory));
        Path settings = recorded.resolve("server.properties").toAbsolutePath();
        return Files.exists(settings) ? options.with("mq.config", settings.toString()) : options;
    }

    private ServerOptions options(String archive, String directory) throws IOException {
        ServerOptions options = serverIn(directory);
        DataArchive.unpack(recorded.resolve(archive + ".zip"), options.dataDirectory());
        // However long ago its producers have written.
        return options.with("mq.producers.expiration", "3650d");
    }

    /** In a cluster, sign-in needs certificates, and those would expire. Users are stored all the same. */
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

    /** A node of a cluster greets without waiting for its election. */
    private static void awaitMember(ServerProcess server) throws IOException, InterruptedException {
        var unused = poll(server.httpUrl() + "/health/ready", answer -> answer.statusCode() == 200);
    }

    /** A node leaves the lag in time out of an answer for which it takes too long to sample it. */
    private static String metrics(ServerProcess server) throws IOException, InterruptedException {
        return poll(server.httpUrl() + "/metrics", answer -> answer.body().contains("mq_group_lag_seconds{"));
    }

    /** The first answer that is as awaited, or else the last one: the comparison with the record names what is missing. */
    private static String poll(String url, Predicate<HttpResponse<String>> isAwaited)
            throws IOException, InterruptedException {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
        long end = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
            if (isAwaited.test(answer) || System.nanoTime() - end > 0) {
                return answer.body();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
