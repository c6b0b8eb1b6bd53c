package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.StreamObserver;
import io.mq.core.LogRecorder;
import io.mq.core.error.Reason;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.FetchRequest;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.WatchLeaderRequest;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** At shutdown, the server finishes the calls in progress and releases all its resources. */
@Tag("slow")
class ShutdownTest {

    /** The fixture's mq.shutdown-grace. {@code SLACK} is the extra time that shutdown may take on a busy machine. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final Duration SLACK = Duration.ofSeconds(6);

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    @Test
    void inFlightPublishesCompleteBeforeServerCloses() throws Exception {
        server.createTopic("t", 1);
        server.disk().holdFsyncs();
        List<Future<PublishResponse>> inFlight = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            inFlight.add(server.futures().publish(Requests.message("t", "m" + i).build()));
        }
        await().until(server.disk()::isHanging);

        CompletableFuture<Void> closing = CompletableFuture.runAsync(server.server()::close);
        await().until(() -> !server.broker().status().health().isReady());
        assertThat(closing).isNotDone();
        server.disk().releaseFsyncs();

        for (Future<PublishResponse> response : inFlight) {
            assertThat(response.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .getMessageId())
                    .isNotEmpty();
        }
        closing.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void subscriptionsEndWithUnavailableAndRetryDelay() {
        server.createTopic("t", 1);
        SubscribeClient reader = server.subscribe(Requests.reader("t"));
        SubscribeClient member = server.subscribe(Requests.member("t", "g", "c"));
        await().until(() -> server.broker().status().subscriptions() == 2);

        server.server().close();

        for (SubscribeClient tail : List.of(reader, member)) {
            assertThatEnd(tail.awaitEnd())
                    .hasCode(Code.UNAVAILABLE)
                    .hasReason(Reason.SHUTTING_DOWN)
                    .hasRetryInfo();
        }
    }

    @Test
    void drainingBrokerRejectsNewSubscribers() {
        server.createTopic("t", 1);
        server.broker().drain();

        for (var request : List.of(Requests.reader("t"), Requests.member("t", "g", "c"))) {
            assertThatEnd(server.subscribe(request).awaitEnd())
                    .hasCode(Code.UNAVAILABLE)
                    .hasReason(Reason.SHUTTING_DOWN)
                    .hasRetryInfo();
        }
        assertThat(server.publish("t", "everything else goes on").getOffset()).isZero();
    }

    @Test
    void subscriptionsRacingWithDrainAllEnd() {
        server.createTopic("t", 2);
        List<SubscribeClient> tails = new ArrayList<>();
        CompletableFuture<Void> draining = null;
        for (int i = 0; i < 2000; i++) {
            tails.add(server.subscribe(i % 2 == 0 ? Requests.reader("t") : Requests.member("t", "g", "c" + i)));
            if (i == 500) {
                draining = CompletableFuture.runAsync(server.broker()::drain);
            }
        }
        draining.join();

        assertThat(tails).allSatisfy(tail -> assertThatEnd(tail.awaitEnd()).hasReason(Reason.SHUTTING_DOWN));
        await().until(() -> server.broker().status().subscriptions() == 0);
        assertThat(server.broker().groups().names())
                .allSatisfy(group -> assertThat(
                                server.broker().groups().describe(group).members())
                        .isEmpty());
    }

    @Test
    void shutdownReleasesPort() {
        InetSocketAddress address = server.address();
        server.createTopic("t", 1);
        server.subscribe(Requests.reader("t"));

        server.server().close();

        assertThatCode(() -> {
                    try (ServerSocket socket = new ServerSocket()) {
                        socket.setReuseAddress(true);
                        socket.bind(address);
                    }
                })
                .doesNotThrowAnyException();
    }

    @Test
    void noThreadIsLeftBehind() throws Exception {
        server.createTopic("t", 1);
        server.publish("t", "x");
        server.subscribe(Requests.reader("t")).await(1);
        server.queue().describeTopic(Requests.describeTopic("t"));

        server.stop();

        // A thread may take a moment to exit after its last task.
        await().untilAsserted(() -> assertThat(threadsOfMq()).isEmpty());
    }

    static List<String> threadsOfMq() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mq-"))
                .toList();
    }

    @Test
    void stuckCallsDelayShutdownOnlyForGracePeriod() {
        server.createTopic("t", 1);
        server.disk().holdFsyncs();
        Future<PublishResponse> stuck =
                server.futures().publish(Requests.message("t", "x").build());
        HealthGrpc.newStub(server.channel()).watch(HealthCheckRequest.getDefaultInstance(), new Ignored());
        await().until(server.disk()::isHanging);

        long start = System.nanoTime();
        server.server().close();

        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isGreaterThanOrEqualTo(GRACE)
                .isLessThan(GRACE.plus(SLACK));
        assertThatCall(() -> stuck.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .hasCodeIn(Code.UNAVAILABLE, Code.CANCELLED);
    }

    private static final class Ignored implements StreamObserver<HealthCheckResponse> {
        @Override
        public void onNext(HealthCheckResponse response) {}

        @Override
        public void onError(Throwable t) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void publishesCompletingAfterShutdownLogNoWarnings() throws Exception {
        server.createTopic("t", 1);
        server.disk().holdFsyncs();
        List<Future<PublishResponse>> stuck = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            stuck.add(server.futures().publish(Requests.message("t", "x").build()));
        }
        await().until(server.disk()::isHanging);
        try (LogRecorder log = LogRecorder.ofWarnings()) {
            server.server().close();
            server.disk().releaseFsyncs();
            server.broker().close();

            assertThat(log.texts()).isEmpty();
        }
        assertThat(stuck)
                .allSatisfy(call -> assertThatCall(() -> call.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .hasCodeIn(Code.UNAVAILABLE, Code.CANCELLED));
    }

    @Test
    void shutdownWithoutInFlightCallsSkipsGracePeriod() {
        server.createTopic("t", 1);
        server.subscribe(Requests.reader("t"));
        await().until(() -> server.broker().status().subscriptions() == 1);

        long start = System.nanoTime();
        server.server().close();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(GRACE);
    }

    /** Monitoring tools and load balancers keep watch calls open indefinitely, so a shutdown must not wait for them. */
    @Test
    void longLivedCallsDoNotDelayShutdown() throws Exception {
        server.createTopic("t", 1);
        Ends ends = new Ends();
        HealthGrpc.newStub(server.channel()).watch(HealthCheckRequest.getDefaultInstance(), ends.next());
        var pings = AdminServiceGrpc.newStub(server.channel()).pingStream(ends.next());
        pings.onNext(PingRequest.getDefaultInstance());
        AdminServiceGrpc.newStub(server.channel()).watchLeader(WatchLeaderRequest.getDefaultInstance(), ends.next());
        var questions = ServerReflectionGrpc.newStub(server.channel()).serverReflectionInfo(ends.next());
        questions.onNext(
                ServerReflectionRequest.newBuilder().setListServices("").build());
        var poll = server.futures()
                .fetch(FetchRequest.newBuilder()
                        .setTopic("t")
                        .setWait(com.google.protobuf.Duration.newBuilder().setSeconds(30))
                        .build());
        ends.awaitAnswers(4);

        long start = System.nanoTime();
        server.server().close();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(GRACE);
        ends.awaitAll()
                .forEach(end -> assertThatEnd(end)
                        .hasCode(Code.UNAVAILABLE)
                        .hasReason(Reason.SHUTTING_DOWN)
                        .hasRetryInfo());
        assertThat(poll.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS).getBatchesCount())
                .isZero();
    }

    /** Records the final status of long-lived calls. */
    private static final class Ends {

        private final AtomicInteger answered = new AtomicInteger();
        private final List<CompletableFuture<Throwable>> calls = new ArrayList<>();

        <T> StreamObserver<T> next() {
            CompletableFuture<Throwable> end = new CompletableFuture<>();
            calls.add(end);
            AtomicBoolean isAnswered = new AtomicBoolean();
            return new StreamObserver<>() {
                @Override
                public void onNext(T response) {
                    if (!isAnswered.getAndSet(true)) {
                        answered.incrementAndGet();
                    }
                }

                @Override
                public void onError(Throwable failure) {
                    end.complete(failure);
                }

                @Override
                public void onCompleted() {
                    end.complete(Status.OK.asRuntimeException());
                }
            };
        }

        void awaitAnswers(int count) {
            await().until(() -> answered.get() == count);
        }

        List<StatusRuntimeException> awaitAll() {
            return calls.stream()
                    .map(end -> (StatusRuntimeException) end.orTimeout(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .join())
                    .toList();
        }
    }

    @Test
    void serverAndBrokerMayBeClosedTwice() throws Exception {
        server.stop();

        CompletableFuture<Void> again = CompletableFuture.runAsync(() -> {
            assertThatCode(server::stop).doesNotThrowAnyException();
        });
        again.get(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void clientDisconnectsDuringShutdownCauseNoErrors() throws Exception {
        ConcurrentLinkedQueue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
        try (LogRecorder log = LogRecorder.ofWarnings()) {
            server.createTopic("t", 1);
            for (int round = 0; round < 20; round++) {
                for (int i = 0; i < 20; i++) {
                    server.subscribe(Requests.reader("t"));
                }
                await().until(() -> server.broker().status().subscriptions() == 20);
                // This closes the clients first, and the server and the broker immediately afterwards.
                server.stop();
                server.start();
            }
            assertThat(log.texts()).isEmpty();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
        assertThat(uncaught).isEmpty();
    }

    @Test
    void closingWhileAClientWatchesTheHealthLogsNoWarning() {
        HealthGrpc.newStub(server.channel()).watch(HealthCheckRequest.getDefaultInstance(), new Ignored());
        HealthGrpc.newBlockingStub(server.channel()).check(HealthCheckRequest.getDefaultInstance());

        try (LogRecorder log = LogRecorder.ofWarnings()) {
            server.server().close();

            assertThat(log.texts()).isEmpty();
        }
    }
}
