package io.mq.testkit.process;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs SeaweedFS as an S3 server with one bucket. It listens only on loopback and sends no telemetry. The program is
 * {@code weed} on the PATH, unless the system property {@code mq.system.weed} names another.
 */
public final class SeaweedFs implements AutoCloseable {

    public static final String BUCKET = "mq-test";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** The user lacks the Admin action, with which an upload would create a missing bucket. */
    private static final String USERS = """
            {"identities": [{"name": "mq", "actions": ["Read", "Write", "List"],
                             "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """.formatted(ACCESS_KEY, SECRET_KEY);

    private final Process process;
    private final AtExit atExit;

    /** The HTTP port of each service. Its gRPC port is the next one. */
    private final Map<String, Integer> ports;

    private SeaweedFs(Process process, Map<String, Integer> ports) {
        this.process = process;
        this.atExit = AtExit.run("stop-seaweedfs", process::destroyForcibly);
        this.ports = ports;
    }

    /**
     * Starts a server that keeps its data and {@code weed.log} in the directory, and waits until it accepts uploads.
     */
    public static SeaweedFs start(Path directory) throws IOException, InterruptedException {
        Files.writeString(Files.createDirectories(directory).resolve("users.json"), USERS);
        Map<String, Integer> ports = Map.of(
                "master",
                Ports.freeInARow(2),
                "volume",
                Ports.freeInARow(2),
                "filer",
                Ports.freeInARow(2),
                "s3",
                Ports.freeInARow(2));
        Path log = directory.resolve("weed.log");
        SeaweedFs server = new SeaweedFs(launch(directory, log, ports), ports);
        try {
            // A bucket is a directory of the filer. Writing a file creates it, and allocates its volumes.
            String probe = "http://127.0.0.1:%d/buckets/%s/probe".formatted(ports.get("filer"), BUCKET);
            server.await("PUT", probe, log);
            server.await("DELETE", probe, log);
            server.await("GET", server.endpoint() + "/status", log);
            return server;
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private static Process launch(Path directory, Path log, Map<String, Integer> ports) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("mq.system.weed", "weed"),
                "-logtostderr",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-volume.minFreeSpace=100MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=users.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        ports.forEach((service, port) -> {
            command.add("-%s.port=%d".formatted(service, port));
            command.add("-%s.port.grpc=%d".formatted(service, port + 1));
        });
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // SeaweedFS would adopt the developer's AWS_* keys and WEED_* settings.
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", directory.toAbsolutePath().toString());
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IOException(
                    "cannot run SeaweedFS; put weed on the PATH, or use ./mq test --slow, which installs it", e);
        }
    }

    private void await(String method, String url, Path log) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!succeeds(method, url)) {
            if (process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
                throw new IOException("SeaweedFS did not start:\n" + Files.readString(log));
            }
        }
    }

    private static boolean succeeds(String method, String url) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        try {
            request.setReadTimeout((int) START_TIMEOUT.toMillis());
            request.setRequestMethod(method);
            if (method.equals("PUT")) {
                request.setDoOutput(true);
                request.getOutputStream().write(1);
            }
            return request.getResponseCode() / 100 == 2;
        } catch (IOException e) {
            return false;
        } finally {
            request.disconnect();
        }
    }

    public int port() {
        return ports.get("s3");
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    /** Returns the settings for a store under the given prefix of the bucket. */
    public Map<String, String> settings(String prefix) {
        return Map.of(
                "mq.store.url",
                "s3://%s/%s".formatted(BUCKET, prefix),
                "mq.store.endpoint",
                endpoint(),
                "mq.store.access-key",
                ACCESS_KEY,
                "mq.store.secret-key",
                SECRET_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        atExit.close();
        // SeaweedFS has no option to put these sockets in its own directory.
        ports.forEach(
                (service, port) -> new File("/tmp/seaweedfs-%s-grpc-%d.sock".formatted(service, port + 1)).delete());
    }
}
