package io.mq.system.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.client.DeliveryState;
import io.mq.client.GroupSettings;
import io.mq.client.MqClient;
import io.mq.system.TcpProxy.Mode;
import io.mq.system.released.Addresses;
import io.mq.system.released.RestNode;
import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Runs each lease scenario against all {@link WorkerKind workers} at once, behind a faulty proxy. The node runs in this
 * process. With {@code -Dmq.system.full-size=true} it is a real server, which a restart kills.
 */
class WorkerLeasesIT {

    private static final boolean IS_FULL_SIZE = Boolean.getBoolean("mq.system.full-size");
    private static final GroupSettings LONG_LEASE = GroupSettings.QUEUE.withLease(Duration.ofMinutes(10));
    /** Long enough for a worker on a loaded machine to start its job and to renew it. */
    private static final Duration SHORT = Duration.ofSeconds(6);
    /** Longer than the default {@code disconnect_grace}. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    /** Longer than the server's keepalive, and shorter than what is left of a default lease. */
    private static final Duration FREEZE = Duration.ofSeconds(17);

    @TempDir
    private static Path directory;

    private static Path installed;
    private static ServerOptions options;
    private static Closeable node;
    private static Addresses addresses;
    private static MqClient client;

    private final List<WorkerTrial> trials = new ArrayList<>();

    @BeforeAll
    static void installAndStart() throws IOException {
        installed = Files.createDirectory(directory.resolve("installed"));
        Library.install(installed);
        String http = "127.0.0.1:" + Ports.free();
        addresses = new Addresses("127.0.0.1:" + Ports.free(), "http://" + http, "");
        options = ServerOptions.in(directory.resolve("node"))
                .withArguments("--addr", addresses.grpc(), "--http-addr", http, "--data-dir", "data");
        client = MqClient.forAddresses(List.of(addresses.grpc()))
                .deadline(Duration.ofSeconds(90))
                .build();
        startNode();
    }

    private static void startNode() throws IOException {
        node = IS_FULL_SIZE ? ServerProcess.start(options)::kill : RestNode.start(options);
    }

    @AfterAll
    static void stop() throws IOException {
        if (node != null) {
            client.close();
            node.close();
        }
    }

    @BeforeEach
    void openProxies(TestInfo test) throws IOException {
        for (WorkerKind kind : WorkerKind.values()) {
            trials.add(
                    new WorkerTrial(test.getTestMethod().orElseThrow().getName(), kind, installed, addresses, client));
        }
    }

    @AfterEach
    void stopWorkers() throws IOException {
        for (WorkerTrial trial : trials) {
            trial.close();
        }
    }

    /** These scenarios mostly wait, so they overlap, with the longest first. No test restarts the node meanwhile. */
    @Nested
    @TestMethodOrder(OrderAnnotation.class)
    class WithoutARestart {

        @Test
        @Execution(CONCURRENT)
        @Order(1)
        void silenceDoesNotShortenALeaseButACrashDoes() {
            eachWorker(trial -> {
                Driver worker = trial.running("hold", LONG_LEASE);

                worker.signal("STOP");
                assertLeaseOutlastsTheConnection(trial);
                worker.signal("CONT");
                trial.awaitMembers(1);

                trial.proxy.set(Mode.FROZEN);
                assertLeaseOutlastsTheConnection(trial);
                Optional<Instant> until = trial.firstJob().until();
                trial.proxy.set(Mode.UP);
                Driver.eventually().until(() -> !trial.firstJob().until().equals(until));
                assertThat(worker.events()).containsExactly("started 0");

                worker.close();
                trial.awaitFirstJob(DeliveryState.READY);
            });
        }

        @Test
        @Execution(CONCURRENT)
        void disconnectGraceKeepsALeaseThroughAnOutage() {
            eachWorker(trial -> {
                trial.running("watch", LONG_LEASE.withMaxAttempts(1).withDisconnectGrace(Duration.ofMinutes(5)));

                trial.proxy.set(Mode.DOWN);
                assertLeaseOutlastsTheConnection(trial);
                trial.proxy.set(Mode.SLOW);

                trial.assertFinishesOnce();
            });
        }

        @Test
        @Execution(CONCURRENT)
        void jobOutlastsMoreOutagesThanItHasAttempts() {
            eachWorker(trial -> {
                trial.running("watch", LONG_LEASE.withMaxAttempts(2).withConcurrencyLimit(1));

                for (Mode afterwards : List.of(Mode.UP, Mode.SLOW, Mode.UP)) {
                    trial.proxy.set(Mode.DOWN);
                    trial.awaitFirstJob(DeliveryState.READY);
                    trial.proxy.set(afterwards);
                    trial.awaitFirstJob(DeliveryState.LEASED);
                }

                trial.assertFinishesOnce();
            });
        }

        @Test
        @Execution(CONCURRENT)
        void redeliveryDoesNotRunBesideItsHandler() {
            eachWorker(trial -> {
                Driver worker = trial.running("hold", LONG_LEASE);
                trial.proxy.set(Mode.DOWN);
                trial.leaseElsewhere();
                trial.awaitFirstJob(DeliveryState.READY);

                trial.proxy.set(Mode.UP);
                trial.awaitFirstJob(DeliveryState.LEASED);
                // The second of these has another key, and starts after the redelivery has arrived.
                trial.publish(2, "0");
                Driver.eventually().until(() -> trial.runs().contains("2"));
                worker.proceed();

                trial.awaitFirstJob(DeliveryState.DONE);
                assertThat(trial.overlappingRuns()).isZero();
            });
        }

        @Test
        @Execution(CONCURRENT)
        void cutOffHandlerIsToldAndItsEarlyReturnIsNoAck() {
            eachWorker(trial -> {
                Driver worker = trial.running("watch", GroupSettings.QUEUE.withLease(SHORT));

                trial.proxy.set(Mode.FROZEN);
                worker.awaitEvents("ended", 1);
                worker.proceed();
                trial.proxy.set(Mode.UP);

                trial.awaitFirstJob(DeliveryState.DONE);
                assertThat(worker.events()).startsWith("started 0", "ended 0", "started 0", "ended 0");
            });
        }

        @Test
        @Execution(CONCURRENT)
        void crashAfterABurstLosesOnlyTheRunningJob() {
            eachWorker(trial -> {
                Driver worker = trial.worker(LONG_LEASE.withMaxAttempts(1), 1);
                trial.publish(100, "0");
                trial.awaitSettled();
                trial.publish(50, "hold");
                worker.awaitEvents("started", 101);

                worker.close();

                Driver.eventually().until(() -> trial.group().queues().get(0).leased() == 0);
                assertThat(trial.deadLetters()).isOne();
            });
        }

        @Test
        @Execution(CONCURRENT)
        void timeLimitEndsAHungHandlerAndUsesAnAttempt() {
            eachWorker(trial -> {
                Driver worker =
                        trial.running("hang", LONG_LEASE.withTimeLimit(SHORT).withMaxAttempts(3));

                assertThat(trial.awaitFirstJob(DeliveryState.DEAD).text()).contains("time limit");
                // If the machine stalls for longer than the limit, an attempt ends before its handler has started.
                assertThat(trial.runs()).hasSizeBetween(2, 3);
                worker.awaitEvents("ended", trial.runs().size());
                assertThat(trial.overlappingRuns()).isZero();
            });
        }

        @Test
        @Execution(CONCURRENT)
        void handlerThatIgnoresTheTimeLimitBlocksNeitherItsDeadLetterNorOtherJobs() {
            eachWorker(trial -> {
                Driver worker = trial.worker(LONG_LEASE.withTimeLimit(SHORT).withMaxAttempts(2), 2);
                trial.publish(1, "ignore");
                worker.awaitEvents("started", 1);
                Driver.eventually().until(() -> trial.firstJob().attempts() == 2);

                // The first of these has the key of the hung job.
                trial.publish(3, "0");

                Driver.eventually().until(() -> trial.runs().containsAll(List.of("2", "3")));
                assertThat(trial.awaitFirstJob(DeliveryState.DEAD).text()).contains("time limit");
                assertThat(worker.events()).doesNotContain("ended 0");
            });
        }

        @Test
        @Execution(CONCURRENT)
        void jobWhoseLeaseEndedInTheSocketIsNotStarted() {
            eachWorker(trial -> {
                Driver worker = trial.running("0", GroupSettings.QUEUE.withLease(SHORT));
                trial.awaitSettled();

                worker.signal("STOP");
                trial.publishAndCancelAfterExpiry();
                worker.signal("CONT");

                trial.publish(1, "0");
                worker.awaitEvents("ended", 2);
                trial.awaitSettled();
                assertThat(trial.runs()).contains("2").doesNotContain("1");
            });
        }

        @Test
        @Execution(CONCURRENT)
        void workerLogsThatTheCircuitBreakerHasTripped() {
            eachWorker(trial -> {
                Driver worker = trial.worker(LONG_LEASE.withMaxAttempts(1), 1);

                trial.publish(40, "reject");

                Driver.eventually().until(() -> worker.describe().contains("circuit breaker"));
            });
        }
    }

    @Test
    void workersGetTimeToRenewAfterARestart() throws Exception {
        eachWorker(trial ->
                trial.running("hold", GroupSettings.QUEUE.withLease(SHORT).withMaxAttempts(1)));

        node.close();
        Thread.sleep(SHORT);
        startNode();

        eachWorker(trial -> {
            trial.awaitMembers(1);
            // A command is stopped when its lease ends by the worker's clock.
            if (!trial.name.endsWith(WorkerKind.EXEC.name())) {
                assertStaysLeased(trial);
                trial.assertFinishesOnce();
            }
        });
    }

    /** Two workers of each kind compete for the jobs, with the default settings. */
    @Test
    @Tag("campaign")
    void longJobsSurviveOutagesAndRestarts() throws Exception {
        int jobs = IS_FULL_SIZE ? 200 : 70;
        int faults = IS_FULL_SIZE ? 13 : 4;
        eachWorker(trial -> {
            trial.worker(GroupSettings.QUEUE, 7);
            trial.worker(GroupSettings.QUEUE, 7);
        });
        eachWorker(trial -> trial.publish(jobs, IS_FULL_SIZE ? "20" : "6"));

        for (int fault = 0; fault < faults; fault++) {
            int started = fault * jobs / (faults + 1);
            eachWorker(trial -> Driver.eventually().until(() -> trial.runs().size() > started));
            switch (fault % 4) {
                case 0 -> interrupt(Mode.DOWN, OUTAGE);
                case 1 -> interrupt(Mode.FROZEN, IS_FULL_SIZE ? FREEZE : OUTAGE);
                case 2 -> interrupt(Mode.SLOW, OUTAGE);
                default -> {
                    node.close();
                    startNode();
                }
            }
        }

        eachWorker(trial -> {
            trial.awaitSettled();
            int distinct = Set.copyOf(trial.runs()).size();
            System.out.printf(
                    "%s: %d jobs, %d repeated runs, %d at once in one process%n",
                    trial.name, distinct, trial.runs().size() - distinct, trial.overlappingRuns());
            assertThat(distinct).isEqualTo(jobs);
            assertThat(trial.overlappingRuns()).isZero();
            assertThat(trial.deadLetters()).isZero();
        });
    }

    private void interrupt(Mode mode, Duration duration) {
        eachWorker(trial -> {
            trial.proxy.set(mode);
            Thread.sleep(duration);
            trial.proxy.set(Mode.UP);
        });
    }

    private static void assertLeaseOutlastsTheConnection(WorkerTrial trial) throws InterruptedException {
        trial.awaitMembers(0);
        assertStaysLeased(trial);
    }

    private static void assertStaysLeased(WorkerTrial trial) throws InterruptedException {
        Thread.sleep(OUTAGE);
        assertThat(trial.firstJob().state()).isEqualTo(DeliveryState.LEASED);
    }

    private void eachWorker(ThrowingConsumer<WorkerTrial> steps) {
        Parallel.run(trials, WorkerTrial::describe, steps);
    }
}
