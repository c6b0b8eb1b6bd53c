package io.mq.cli.message;

import io.mq.cli.node.Grpc;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.node.UnavailableException;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Units;
import io.mq.client.DeliveryState;
import io.mq.client.LeasedMessage;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.client.QueueWorker;
import io.mq.client.SettleException;
import io.mq.client.WorkerConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Consumes as a member of a queue group. Each message is settled according to the sink's result, and unprocessed
 * messages are released.
 */
public final class QueueReader {

    /** How often the reader checks whether it should stop. A check may query the node for remaining messages. */
    private static final Duration CHECK = Duration.ofMillis(200);

    /**
     * How long to wait for the messages that the sink is still processing. This is effectively unlimited, because the
     * sink enforces its own time limit after a stop request.
     */
    private static final Duration WORK_MAX = Duration.ofDays(366);

    /** The prefetch count that keeps a fast sink busy while acknowledgements are in flight. */
    private static final int QUICK_PREFETCH = 500;

    private final ReadSpec spec;
    private final String group;
    private final Sink sink;
    private final Shell shell;
    private final List<DrainWatch> drains;
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private final List<QueueWorker> workers = new ArrayList<>();

    /** Limits the concurrency across topics, each of which has its own worker. */
    private final Semaphore turns = new Semaphore(0, true);

    private final AtomicLong running = new AtomicLong();
    private volatile long lastActiveNanos;

    public QueueReader(ReadSpec spec, Sink sink, Shell shell) {
        this.spec = spec;
        this.group = spec.group().orElseThrow();
        this.sink = sink;
        this.shell = shell;
        this.drains = spec.topics().stream()
                .map(topic -> new DrainWatch(topic, shell::printStatus))
                .toList();
    }

    /** Consumes until a stop condition is met, and returns the number of messages acknowledged. */
    public long read(RestClient rest, int concurrency, boolean isByPriority) {
        turns.release(concurrency);
        // Commands of several topics wait for a shared thread. Waiting inside the listener would use up their time
        // limit.
        boolean sharesThreads = sink.isSlow() && spec.topics().size() > 1;
        ExecutorService threads = Executors.newFixedThreadPool(concurrency);
        HoldReports holds = new HoldReports(group, shell::printStatus);
        if (!spec.exitsAtEnd()) {
            // Otherwise DrainWatch reports them.
            holds.start();
        }
        try {
            return Grpc.with(rest, options -> sharesThreads ? options.executor(threads) : options, client -> {
                shell.stop().watch();
                spec.topics().forEach(topic -> startWorker(client, topic, concurrency, isByPriority));
                return awaitAcknowledged(rest);
            });
        } finally {
            holds.close();
            threads.shutdown();
            if (sink.isSlow()) {
                // After a fatal error, commands are still being stopped, and must not outlive mq.
                turns.acquireUninterruptibly(concurrency);
            }
        }
    }

    private long awaitAcknowledged(RestClient rest) {
        try {
            awaitEnd(rest);
            return acknowledged.get();
        } catch (ExitException e) {
            throw e.withOutcome("%s acknowledged, the others stay in group '%s'"
                    .formatted(Units.count(acknowledged.get(), "message"), group));
        }
    }

    private void startWorker(MqClient client, String topic, int concurrency, boolean isByPriority) {
        WorkerConfig config = WorkerConfig.group(group, topic)
                .start(spec.from().toStart())
                .concurrency(concurrency)
                .priorityOrder(isByPriority)
                .keyRuns(!sink.isSlow())
                .prefetchAtMost(sink.isSlow() ? concurrency : (int) Math.min(QUICK_PREFETCH, spec.messagesMax()))
                .settlementListener(this::onSettled)
                .build();
        CompletableFuture<QueueWorker> opened = new CompletableFuture<>();
        opened.complete(client.worker(config, message -> {
            turns.acquireUninterruptibly();
            try {
                onMessage(message, opened.join());
            } finally {
                turns.release();
            }
        }));
        workers.add(opened.join());
    }

    private void awaitEnd(RestClient rest) {
        lastActiveNanos = System.nanoTime();
        try {
            while (!shell.stop().awaitRequest(CHECK) && failure.get() == null && started.get() < spec.messagesMax()) {
                boolean isIdle = running.get() == 0 && spec.hasTimedOutSince(lastActiveNanos);
                if (workers.stream().anyMatch(worker -> worker.ended().isDone())
                        || isIdle
                        || (spec.exitsAtEnd() && isDrained(rest))) {
                    break;
                }
            }
        } finally {
            workers.forEach(worker -> worker.close(WORK_MAX));
        }
        try {
            workers.forEach(worker -> worker.ended().join());
        } catch (CompletionException e) {
            throw ExitException.failed(Grpc.errorMessage(e.getCause()));
        }
        shell.stop().check();
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private boolean isDrained(RestClient rest) {
        Duration idle = running.get() > 0 ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lastActiveNanos);
        try {
            Json described = rest.get(Route.of("groups", group));
            return drains.stream().allMatch(drain -> drain.isDrained(described, idle));
        } catch (UnavailableException e) {
            if (running.get() > 0) {
                // The node may be back before these messages are done.
                return false;
            }
            // A normal close would wait for the node, to send the last acknowledgements.
            workers.forEach(worker -> worker.close(Duration.ZERO));
            throw e;
        }
    }

    private void onMessage(LeasedMessage message, QueueWorker worker) {
        if (failure.get() != null || shell.stop().isRequested() || started.incrementAndGet() > spec.messagesMax()) {
            throw closeAndRelease(worker);
        }
        running.incrementAndGet();
        try {
            sink.accept(CliMessage.of(message), message::isLeaseLost);
            sink.flush();
        } catch (FailedMessageException e) {
            shell.printStatus("mq: " + e.getMessage());
            throw e.settlement();
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
            throw closeAndRelease(worker);
        } finally {
            lastActiveNanos = System.nanoTime();
            running.decrementAndGet();
        }
    }

    /**
     * Closes the worker and returns an exception, which the caller throws to release the current message. Closing comes
     * first so that the server does not redeliver that message to this worker.
     */
    private static SettleException closeAndRelease(QueueWorker worker) {
        worker.close(WORK_MAX);
        return SettleException.release();
    }

    private void onSettled(LeasedMessage message, DeliveryState state, MqException refusal) {
        if (refusal != null) {
            shell.printStatus("mq: message %s may be redelivered: %s"
                    .formatted(
                            new PartitionAndOffset(message.partition(), message.offset()), Grpc.errorMessage(refusal)));
        } else if (state == DeliveryState.DONE) {
            acknowledged.incrementAndGet();
        }
    }
}
