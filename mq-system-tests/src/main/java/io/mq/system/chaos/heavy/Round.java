package io.mq.system.chaos.heavy;

import io.mq.testkit.cluster.Node;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The state that the clients of one round share: threads, connections, the stop flag and the findings. Thread-safe. */
final class Round {

    enum Finding {
        DIED,
        NO_RESTART,
        OVER_BUDGET,
        STALLED,
        LOST,
        WRONG_ANSWER
    }

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration CLIENTS_END_TIMEOUT = Duration.ofSeconds(60);

    /** The most findings of each kind that are reported. One defect usually affects many clients in the same way. */
    private static final int FINDINGS_MAX = 3;

    private final List<Node> nodes;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Closeable> connections = new ArrayList<>();
    private final Map<String, StallClock> stallClocks = new TreeMap<>();
    private final Map<Finding, List<String>> findings = new TreeMap<>();
    private final Map<String, Integer> refusals = new TreeMap<>();

    private volatile boolean isOver;

    Round(List<Node> nodes) {
        this.nodes = nodes;
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Registers a connection to be closed at the end of the round. */
    synchronized <T extends Closeable> T own(T connection) {
        connections.add(connection);
        if (isOver) {
            closeConnections();
        }
        return connection;
    }

    /**
     * Runs a client on its own thread until the client finishes, the client exceeds a server limit, or the round ends.
     * The thread has low priority. Otherwise hundreds of client threads would take CPU time from the nodes, which real
     * clients on other machines do not.
     */
    CompletableFuture<Void> start(String name, Runnable client) {
        return start(name, client, Thread.MIN_PRIORITY);
    }

    /** Runs a client that measures the nodes, at normal priority. */
    CompletableFuture<Void> startObserver(String name, Runnable client) {
        return start(name, client, Thread.NORM_PRIORITY);
    }

    @SuppressWarnings("ThreadPriorityCheck") // Priorities keep the load from taking CPU time from the nodes.
    private synchronized CompletableFuture<Void> start(String name, Runnable client, int priority) {
        Runnable task = () -> {
            Thread.currentThread().setPriority(priority);
            run(name, client);
        };
        return isOver ? CompletableFuture.completedFuture(null) : CompletableFuture.runAsync(task, threads);
    }

    private void run(String name, Runnable client) {
        try {
            client.run();
        } catch (FailedCall e) {
            // The kill itself makes calls fail. So after the kill, report a failure only if it has an mq error reason,
            // which proves that a server sent it.
            if (e.kind() == FailedCall.Kind.WRONG && !(isOver && e.reason().isEmpty())) {
                report(Finding.WRONG_ANSWER, name + ": " + e.getMessage());
            }
        } catch (CancellationException roundIsOver) {
            // This is normal for a client that has more work than fits in a round.
        } catch (RuntimeException | OutOfMemoryError e) {
            report(Finding.WRONG_ANSWER, "%s failed: %s at %s".formatted(name, e, List.of(e.getStackTrace())));
        }
    }

    /**
     * Makes a call, and repeats it while the server is busy.
     *
     * @throws FailedCall for any other failure
     * @throws CancellationException once the round is over
     */
    <T> T call(Supplier<T> call) {
        while (!isOver) {
            try {
                return Api.attempt(call);
            } catch (FailedCall e) {
                count(e);
                if (e.kind() != FailedCall.Kind.BUSY) {
                    throw e;
                }
                pause(RETRY_DELAY);
            }
        }
        throw new CancellationException();
    }

    void send(Runnable call) {
        call(() -> {
            call.run();
            return null;
        });
    }

    private synchronized void count(FailedCall failure) {
        if (!isOver && failure.kind() != FailedCall.Kind.WRONG) {
            refusals.merge(failure.reason().isEmpty() ? failure.kind().name() : failure.reason(), 1, Integer::sum);
        }
    }

    /** Waits for the given time, or until the round ends. */
    void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (!isOver && end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    boolean isOver() {
        return isOver;
    }

    synchronized StallClock stallClock(String bystander) {
        return stallClocks.computeIfAbsent(bystander, any -> new StallClock(System::nanoTime));
    }

    synchronized Map<String, Duration> longestStalls() {
        Map<String, Duration> longest = new TreeMap<>();
        stallClocks.forEach((bystander, clock) -> longest.put(bystander, clock.longest()));
        return longest;
    }

    /**
     * Fills each node's disk until {@code freeBytes} remain. Publishing may then be refused, so a stalled client no
     * longer counts as a defect.
     */
    void fillDisks(long freeBytes) {
        stopStallClocks();
        try {
            for (Node node : nodes) {
                node.disk().fillUpTo(freeBytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void stopStallClocks() {
        stallClocks.values().forEach(StallClock::stop);
    }

    /** Kills a node while calls are in flight, and then stops all clients. */
    void endByKilling(Node victim) throws InterruptedException {
        synchronized (this) {
            stopStallClocks();
            isOver = true;
        }
        victim.kill();
        closeConnections();
        threads.shutdownNow();
        if (!threads.awaitTermination(CLIENTS_END_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the clients did not end within " + CLIENTS_END_TIMEOUT);
        }
    }

    private synchronized void closeConnections() {
        try {
            for (Closeable connection : connections) {
                connection.close();
            }
            connections.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void report(Finding kind, String what) {
        List<String> ofKind = findings.computeIfAbsent(kind, any -> new ArrayList<>());
        if (ofKind.size() < FINDINGS_MAX) {
            ofKind.add(kind + ": " + what);
        }
    }

    synchronized List<String> findings() {
        return findings.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the number of acceptable refusals by reason. */
    synchronized Map<String, Integer> refusals() {
        return new TreeMap<>(refusals);
    }
}
