package io.mq.system;

import static io.mq.system.NumberedMessages.assertStoredInOrder;
import static io.mq.system.NumberedMessages.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.SubscribeRequest;
import io.mq.testkit.process.ServerProcess;
import io.mq.web.RawHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests a graceful stop. On SIGTERM, the node must complete the calls in flight, notify its clients, and leave no
 * journal entries to replay. The node is stopped and restarted once, before all tests.
 */
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StopIT {

    private static final int IN_FLIGHT = 200;

    private static final int NO_ANSWER = 0;
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Queue<Status> failures = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Status> subscriptionEnd = new CompletableFuture<>();
    private final Queue<HttpResponse<String>> responsesWhileStarting = new ConcurrentLinkedQueue<>();

    private InetSocketAddress httpAddress;
    private MqClient javaClient;
    private Producer producer;
    private List<CompletableFuture<Published>> sentWhileStopped;
    private Set<Integer> statusesWhileStopping;
    private int longPollStatus;
    private Optional<Integer> exitStatus;
    private String log;

    /**
     * A client that connects while the server is still starting, before the application is deployed. It keeps using
     * that HTTP/2 connection.
     */
    private RestClient rest;

    @BeforeAll
    void stopAndStart() throws Exception {
        httpAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), SharedServer.httpPort());
        ServerProcess server = SharedServer.running();
        int earlierLogLength = server.errors().length();
        javaClient = MqClient.forTarget(server.grpcAddress()).build();
        javaClient.admin().createTopic("java", 1).join();
        producer = javaClient.producer(
                ProducerConfig.builder("java").deliveryTimeout(TIMEOUT).build());
        assertStoredInOrder(send(producer, 0, 10), 0);

        stopUnderLoad(server);
        sentWhileStopped = send(producer, 10, 20);
        startWhileClientPolls();
        log = server.errors().substring(earlierLogLength);
    }

    private void stopUnderLoad(ServerProcess server) throws Exception {
        try (TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("idle", 1);
            CompletableFuture<Integer> longPoll =
                    CompletableFuture.supplyAsync(() -> status("/api/v1/topics/idle/partitions/0/messages?wait=30s"));
            client.createTopic("t", 1);
            client.publish("t", "first");
            client.async().subscribe(SubscribeRequest.newBuilder().setTopic("t").build(), new EndOf<>(subscriptionEnd));
            for (int i = 0; i < IN_FLIGHT; i++) {
                client.async().publish(publish(i), new Counting(acknowledged, failures));
            }
            server.terminate();
            statusesWhileStopping = statusesUntil(NO_ANSWER);
            exitStatus = server.awaitExit(TIMEOUT);
            longPollStatus = longPoll.join();
        }
    }

    private void startWhileClientPolls() throws IOException {
        ServerProcess server = SharedServer.launch();
        rest = new RestClient("http://127.0.0.1:" + httpAddress.getPort());
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    HttpResponse<String> response = rest.get("/api/v1/health");
                    responsesWhileStarting.add(response);
                    return response.statusCode() == OK;
                });
        server.awaitReady();
    }

    @AfterAll
    void disconnect() {
        producer.close();
        javaClient.close();
    }

    /** Exit status 0 proves that the stop ended within mq.shutdown-timeout. */
    @Test
    void nodeStopsInTimeWithoutLoggingErrors() {
        assertThat(exitStatus).contains(0);
        assertThat(log).doesNotContain("JdbcRuntimeExtension", "Already shut down", "Throwable", "has been shut down");
    }

    @Test
    void inFlightCallsCompleteAndRestartReplaysNothing() throws Exception {
        assertThat(subscriptionEnd.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(failures).allMatch(status -> status.getCode() == Status.Code.UNAVAILABLE);
        assertThat(acknowledged.get() + failures.size()).isEqualTo(IN_FLIGHT);
        assertThat(rest.get("/api/v1/node").body()).contains("\"commands\":0");
        assertThat(rest.get("/api/v1/topics/t").body()).contains("\"endOffset\":%d".formatted(1 + acknowledged.get()));
    }

    /** A stopping node must not return 404, because a client would conclude that the resource does not exist. */
    @Test
    void stoppingNodeReturnsOkUnavailableOrNoResponse() {
        assertThat(statusesWhileStopping).isSubsetOf(NO_ANSWER, OK, UNAVAILABLE);
    }

    /** The status is 503 if the signal overtakes the request. */
    @Test
    void restRequestInProgressGetsItsResponse() {
        assertThat(longPollStatus).isIn(OK, UNAVAILABLE);
    }

    /** Payara itself responds until it has booted. */
    @Test
    void startingNodeAsksClientsToRetry() {
        assertThat(responsesWhileStarting.stream().dropWhile(response -> response.statusCode() != UNAVAILABLE))
                .allMatch(response -> response.statusCode() == UNAVAILABLE || response.statusCode() == OK)
                .anyMatch(response -> response.body().contains("this node is starting")
                        && response.headers().firstValue("Retry-After").isPresent());
    }

    @Test
    void connectionOpenedDuringStartupRemainsUsable() throws Exception {
        assertThat(rest.json("POST", "/api/v1/topics", "{\"name\": \"early\"}").statusCode())
                .isEqualTo(201);
    }

    @Test
    void javaProducerResumesAfterGracefulRestart() {
        assertStoredInOrder(sentWhileStopped, 10);
    }

    private Set<Integer> statusesUntil(int last) {
        Set<Integer> seen = new TreeSet<>();
        await().atMost(TIMEOUT).pollInterval(PAUSE).until(() -> {
            int status = status("/api/v1/topics");
            seen.add(status);
            return status == last;
        });
        return seen;
    }

    private int status(String path) {
        try {
            return new RawHttp(httpAddress).send("GET", path, new byte[0]).status();
        } catch (IOException e) {
            return NO_ANSWER;
        }
    }

    private static PublishRequest publish(int number) {
        return PublishRequest.newBuilder()
                .setTopic("t")
                .putHeaders("number", Integer.toString(number))
                .build();
    }

    private record Counting(AtomicInteger acknowledged, Queue<Status> failures)
            implements StreamObserver<PublishResponse> {

        @Override
        public void onNext(PublishResponse response) {
            acknowledged.incrementAndGet();
        }

        @Override
        public void onError(Throwable t) {
            failures.add(((StatusRuntimeException) t).getStatus());
        }

        @Override
        public void onCompleted() {}
    }

    private record EndOf<T>(CompletableFuture<Status> end) implements StreamObserver<T> {

        @Override
        public void onNext(T message) {}

        @Override
        public void onError(Throwable t) {
            end.complete(((StatusRuntimeException) t).getStatus());
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }
    }
}
