package io.mq.system.chaos.heavy;

import io.mq.system.cluster.Node;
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

/** What the clients of one round share: their threads and connections, the end of the load, and the findings. Thread-safe. */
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

    /** Of each kind: a fault usually hits many clients alike. */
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

    /** Has a connection closed at the end of the round. */
    synchronized <T extends Closeable> T own(T connection) {
        connections.add(connection);
        if (isOver) {
            closeConnections();
        }
        return connection;
    }

    /**
     * Runs a client on a thread of its own until it is done, a limit refuses it, or the round is over. The thread has a low
     * priority: hundreds of them would otherwise take the processors from the nodes, which clients on other machines cannot.
     */
    CompletableFuture<Void> start(String name, Runnable client) {
        return start(name, client, Thread.MIN_PRIORITY);
    }

    /** The same for a client that measures the nodes. */
    CompletableFuture<Void> startObserver(String name, Runnable client) {
        return start(name, client, Thread.NORM_PRIORITY);
    }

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
            // After the kill, only a failure with a reason is known to come from a server.
            if (e.kind() == FailedCall.Kind.WRONG && !(isOver && e.reason().isEmpty())) {
                report(Finding.WRONG_ANSWER, name + ": " + e.getMessage());
            }
        } catch (CancellationException roundIsOver) {
            // The usual end of a client that has more to do than fits a round.
        } catch (RuntimeException | OutOfMemoryError e) {
            report(Finding.WRONG_ANSWER, "%s could not go on: %s at %s".formatted(name, e, List.of(e.getStackTrace())));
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

    /** Waits for so long, or until the round is over. */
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

    /** Leaves so many bytes on the disk of each node. Publishing may then be refused, so stalls no longer count. */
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

    /** Kills a node under whatever is under way, and then ends all clients. */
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

    /** How often each acceptable refusal came. */
    synchronized Map<String, Integer> refusals() {
        return new TreeMap<>(refusals);
    }
}
