package io.mq.system.released;

import com.google.common.base.Throwables;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.file.NioDisk;
import io.mq.core.session.SessionPlatform;
import io.mq.ejb.derby.DerbyCheckpointStore;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.glassfish.grizzly.http.server.HttpHandler;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.server.Response;

/** Runs a {@link RestNode} with the server's arguments, ready message and readiness check. See {@link WithoutPayara}. */
final class BareServer {

    /** With this argument, the process uses its node briefly and exits, to list the classes that a node loads. */
    static final String TRAIN = "--train";

    private BareServer() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, String> settings = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("mq."))
                .collect(Collectors.toMap(name -> name, System::getProperty));
        Path directory = Path.of("").toAbsolutePath();
        ServerOptions options =
                new ServerOptions(directory, directory, settings, List.of(arguments), List.of(), List.of(), List.of());
        try {
            RestNode node = RestNode.launch(
                    options,
                    SessionPlatform.real(),
                    metrics -> BrokerPlatform.real(NioDisk.withDirectIo(metrics::wroteWithDirectIo), metrics),
                    DerbyCheckpointStore.withoutLog());
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node)));
            node.web().addPage("/health/ready", new Readiness(node.broker().status()));
            System.out.printf(
                    "mq is ready after starting without Payara%n  gRPC %s%n  REST %s%n",
                    node.addresses().grpc(), node.addresses().url());
            if (options.arguments().contains(TRAIN)) {
                train(node);
                System.exit(0);
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        new CountDownLatch(1).await();
    }

    private static void stop(RestNode node) {
        try {
            node.broker().status().announceShutdown();
            node.close();
            Runtime.getRuntime().halt(0);
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /** Prints directly, because a shutdown hook of the JDK closes the log. */
    private static void fail(Exception cause) {
        System.err.println(Throwables.getStackTraceAsString(cause));
        Runtime.getRuntime().halt(1);
    }

    private static void train(RestNode node) throws IOException {
        node.awaitReady(Duration.ofMinutes(2));
        try (MqClient client = MqClient.forTarget(node.addresses().grpc()).build()) {
            client.admin().createTopic("t", 1).join();
            try (Producer producer = client.producer("t");
                    Consumer consumer =
                            client.consumer(ConsumerConfig.group("g", "t").build())) {
                producer.send(Message.of("one")).join();
                consumer.poll(Duration.ofSeconds(10));
            }
        }
        try (InputStream page =
                URI.create(node.addresses().url() + "/api/v1/cluster").toURL().openStream()) {
            page.readAllBytes();
        }
    }

    private static final class Readiness extends HttpHandler {

        private final BrokerStatus status;

        Readiness(BrokerStatus status) {
            this.status = status;
        }

        @Override
        public void service(Request request, Response response) throws IOException {
            var health = status.health();
            response.setStatus(health.isReady() ? 200 : 503);
            response.getWriter().write("\"%s\" %s".formatted(health.isReady() ? "UP" : "DOWN", health.problems()));
        }
    }
}
