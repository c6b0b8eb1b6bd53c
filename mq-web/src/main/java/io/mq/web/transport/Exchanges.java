package io.mq.web.transport;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The open {@link Exchange}s of a node, and the limits that they share.
 *
 * <p>Thread-safe.
 */
public final class Exchanges {

    /**
     * The largest request head (the request line and headers) that fits in the heap allowed for each connection. Only
     * larger heads count with their size against the node's header memory limit.
     */
    public static final int SMALL_HEAD_BYTES = 8 << 10;

    private static final Logger LOG = System.getLogger(Exchanges.class.getName());

    /**
     * The node allows one long poll per this many bytes of heap. A long poll uses about 30 KiB, so all long polls
     * together use less than a tenth of the heap.
     */
    private static final int HEAP_BYTES_PER_LONG_POLL = 384 << 10;

    /** How long an upload may wait for memory. Many clients give up after 30 s, and would not see the error. */
    private static final Duration UPLOAD_WAIT_MAX = Duration.ofSeconds(25);

    /** Shorter than for uploads, because the leases of a response's messages run while it waits. */
    private static final Duration RESPONSE_WAIT_MAX = Duration.ofSeconds(10);

    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();
    private final HttpMemory requests;
    private final HttpMemory responses;
    private final Executor workers;
    private final HttpPermits permits;
    private final Capacity headLimit;
    private final long headBytesMax;
    private final AtomicLong headBytes = new AtomicLong();

    /** @param openMax the limit on open requests. Long polls leave half of it to publishes, acks and health checks. */
    public Exchanges(MemoryBudget memory, Executor workers, int openMax) {
        this.requests = new HttpMemory(memory.account(Share.HTTP_REQUESTS), UPLOAD_WAIT_MAX);
        this.responses = new HttpMemory(memory.account(Share.HTTP_RESPONSES), RESPONSE_WAIT_MAX);
        this.workers = workers;
        this.permits = HttpPermits.create(
                memory.capacities(), Math.min(memory.limits().heapBytes() / HEAP_BYTES_PER_LONG_POLL, openMax / 2));
        this.headBytesMax = memory.limits().heapBytes() / 16;
        this.headLimit = memory.capacities()
                .add(
                        new Capacity.Description(
                                "http-headers",
                                "bytes of URLs and headers of open requests",
                                "try again later, or raise the heap (-Xmx)"),
                        () -> new Fill(headBytes.get(), headBytesMax / 4 * 3),
                        this::clients);
    }

    HttpMemory requests() {
        return requests;
    }

    public HttpMemory responses() {
        return responses;
    }

    public Executor executor() {
        return this::execute;
    }

    private void execute(Runnable task) {
        try {
            workers.execute(() -> callInApplication(() -> {
                task.run();
                return null;
            }));
        } catch (RejectedExecutionException e) {
            // Do not rethrow. The exception would fail the future that submitted this task, and that future's dependent
            // stages would run on the current thread. This may be the journal thread, which must not be delayed.
            LOG.log(Level.DEBUG, "The HTTP server has stopped and closed its connections", e);
        }
    }

    /**
     * Runs the task with the application's class loader, because JSON-B and JAX-RS find their providers through the
     * thread's context class loader.
     */
    public static <T> T callInApplication(Supplier<T> task) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Exchanges.class.getClassLoader());
        try {
            return task.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    public Exchange begin(ClientChannel channel) {
        Exchange exchange = new Exchange(this, channel);
        open.add(exchange);
        return exchange;
    }

    int openCount() {
        return open.size();
    }

    /** Returns a future that completes when the currently open exchanges have ended, or the grace period has. */
    public CompletableFuture<Void> drain(Duration grace) {
        CompletableFuture<?>[] ends = open.stream()
                .filter(Exchange::isAwaitedAtShutdown)
                .map(Exchange::whenClosed)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(ends).completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS);
    }

    void abortAll() {
        open.forEach(Exchange::abort);
    }

    HttpPermits permits() {
        return permits;
    }

    Stream<Holder> clients() {
        return open.stream().map(Exchange::client);
    }

    /**
     * Counts a request's line and headers against the node's header memory limit. Requests with large headers may fill
     * only three quarters of the limit, which leaves room for other requests.
     *
     * @throws BrokerException {@link Reason#BROKER_BUSY} if the limit would be exceeded
     */
    void acquireHead(long bytes) {
        long limit = bytes > SMALL_HEAD_BYTES ? headBytesMax / 4 * 3 : headBytesMax;
        if (headBytes.addAndGet(bytes) > limit) {
            headBytes.addAndGet(-bytes);
            throw headLimit.busy(headBytesMax);
        }
    }

    void remove(Exchange exchange, long acquiredHeadBytes) {
        open.remove(exchange);
        headBytes.addAndGet(-acquiredHeadBytes);
    }

    /**
     * Disconnects stalled clients, ends long waits, and releases the memory of closed connections. Called once per
     * {@link StallDetector#TICK}.
     */
    public void check() {
        boolean areRequestsContended = requests.isContended();
        boolean areResponsesContended = responses.isContended();
        open.forEach(exchange -> exchange.check(areRequestsContended, areResponsesContended));
        requests.tick();
        responses.tick();
    }
}
