package io.mq.testkit.process;

import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** One {@link ClassArchive} for all servers of a test run. The first JVM that needs it records it, while others wait. */
final class SharedClassArchive {

    /** The directory of the archive. If the property is empty, servers start without one. */
    private static final String DIRECTORY = System.getProperty("mq.system.class-archive", "");

    private static final String TOPIC = "training";

    private static boolean hasFailed;

    private SharedClassArchive() {}

    static boolean isEnabled() {
        return !DIRECTORY.isEmpty();
    }

    static synchronized ServerOptions addTo(ServerOptions options) {
        if (!isEnabled() || hasFailed) {
            return options;
        }
        Path directory = Path.of(DIRECTORY).toAbsolutePath();
        // An archive fits only one JVM and one build of the jar.
        Path archive = directory.resolve(Runtime.version() + ".jsa");
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(directory).resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            lock.lock();
            if (archive.toFile().lastModified() < options.jar().toFile().lastModified()) {
                record(options.inDirectory(Files.createTempDirectory(directory, "node")), archive);
            }
            return ClassArchive.use(options, archive);
        } catch (IOException | RuntimeException e) {
            // The archive only saves time. If the server is broken, the tests report that more clearly.
            System.getLogger(SharedClassArchive.class.getName()).log(Level.WARNING, "Cannot record " + archive, e);
            hasFailed = true;
            return options;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while recording " + archive, e);
        }
    }

    /** Runs a secured one-node cluster with the Kafka listener, which loads the most classes. */
    private static void record(ServerOptions options, Path archive) throws IOException, InterruptedException {
        Login login = SecuredDirectory.secure(
                options,
                "--new-authority",
                options.directory().resolve("authority").toString());
        String cluster = "127.0.0.1:" + Ports.freeInARow(2);
        ServerOptions node = options.withKafka()
                .withArguments(
                        "--addr=127.0.0.1:" + Ports.free(),
                        "--http-addr=127.0.0.1:" + Ports.free(),
                        "--data-dir=data",
                        "--cluster-addr=" + cluster,
                        "--cluster-seeds=" + cluster);
        Path recorded = options.directory().resolve("classes.jsa");
        ClassArchive.record(node, recorded, server -> train(server, login));
        Files.move(recorded, archive, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void train(ServerProcess server, Login login) throws IOException, InterruptedException {
        try (MqClient client = login.applyTo(MqClient.forAddresses(List.of(server.grpcAddress())))
                .build()) {
            client.admin().createTopic(TOPIC, 1).join();
            try (Producer producer = client.producer(TOPIC);
                    Consumer consumer =
                            client.consumer(ConsumerConfig.group(TOPIC, TOPIC).build())) {
                producer.send(Message.of("one")).join();
                consumer.poll(Duration.ofSeconds(10));
            }
        }
        HttpClient http = login.http();
        for (String path : List.of("/health/ready", "/metrics", "/api/v1/cluster", "/api/v1/topics/" + TOPIC)) {
            http.send(login.request(URI.create(server.httpUrl() + path)).build(), BodyHandlers.discarding());
        }
    }
}
