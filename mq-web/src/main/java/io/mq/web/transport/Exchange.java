package io.mq.web.transport;

import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import jakarta.servlet.ServletRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * One request and its response, from the first byte received until the last byte is written to the socket.
 *
 * <p>Thread-safe.
 */
public final class Exchange {

    /** The name of the servlet request attribute that holds the exchange. */
    public static final String ATTRIBUTE = Exchange.class.getName();

    /** The memory that the servlet container and JAX-RS use for an open request, rounded up. */
    private static final int CONTEXT_BYTES = 64 << 10;

    /**
     * The ticks after a client's close at which it is probed. A TCP proxy may need three writes to pass a reset on. The
     * remaining three probes are left for {@link #confirmClient}.
     */
    private static final Set<Integer> PROBE_TICKS = Set.of(0, 1, 2, 40);

    /** Together, these pauses give a reset 100 ms to arrive, which covers a round trip within a continent. */
    private static final int CONFIRM_PAUSES = 4;

    private static final long CONFIRM_PAUSE_MILLIS = 25;

    private static final CompletableFuture<Void> SENT = CompletableFuture.completedFuture(null);

    private final Exchanges all;
    private final ClientChannel channel;
    private final HttpMemory.Charge request;
    private final HttpMemory.Charge response;
    private final StallDetector stalls = new StallDetector();

    private final CompletableFuture<Void> responding = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final AtomicInteger ticksSinceRefusal = new AtomicInteger();
    private final AtomicInteger ticksWithProber = new AtomicInteger();
    private volatile BrokerException refusal;
    private volatile boolean isReceiving;
    private volatile boolean isEndless;
    private volatile boolean isClientWatched;
    private volatile Thread avoidedWorker;

    /** Null until a watched client closes at least its sending side. */
    private volatile ClientChannel.Prober prober;

    /** The response bytes that are queued for the socket. Guarded by {@code this}, as are the fields below. */
    private long unsentBytes;

    private CompletableFuture<Void> sent = SENT;
    private long headBytes;
    private boolean isResponseComplete;
    private boolean isClosed;

    Exchange(Exchanges all, ClientChannel channel) {
        this.all = all;
        this.channel = channel;
        this.request = all.requests().new Charge();
        this.response = all.responses().new Charge();
    }

    /** @throws BrokerException if the request arrived while the application was starting or stopping */
    public static Exchange of(ServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof Exchange exchange) {
            return exchange;
        }
        throw BrokerException.shuttingDown("retry on another node, or on this node after it restarts");
    }

    /** The worker threads, on which all REST code runs. */
    public Executor executor() {
        return avoidedWorker == null ? all.executor() : this::executeOnOtherWorker;
    }

    /** Keeps the tasks of {@link #executor} off the given thread. */
    void avoid(Thread worker) {
        avoidedWorker = worker;
    }

    private void executeOnOtherWorker(Runnable task) {
        all.executor().execute(() -> {
            if (Thread.currentThread() == avoidedWorker) {
                executeOnOtherWorker(task);
            } else {
                task.run();
            }
        });
    }

    /** Returns the error with which the request must be rejected, if any. The body of such a request is discarded. */
    public Optional<BrokerException> refusal() {
        return Optional.ofNullable(refusal);
    }

    public void refuse(BrokerException reason) {
        refusal = reason;
    }

    Duration timeSinceRefusal() {
        return StallDetector.TICK.multipliedBy(ticksSinceRefusal.get());
    }

    public HttpMemory.Charge requestMemory() {
        return request;
    }

    /** Returns the response's charge against the memory budget. The charge is released when the exchange ends. */
    public HttpMemory.Charge responseMemory() {
        return response;
    }

    /**
     * Reserves this many bytes in {@link #responseMemory}. The future completes on a worker thread, or fails with
     * BROKER_BUSY if the memory does not become available.
     */
    public CompletableFuture<Void> awaitResponseMemory(long bytes) {
        return response.await(bytes, CONTEXT_BYTES, executor());
    }

    /**
     * Makes a broker call that may wait for messages. The call counts against the limit on long polls until the broker
     * responds or the call is cancelled, even if the client has disconnected, because the broker keeps the request in
     * memory until then.
     *
     * @throws BrokerException {@link Reason#BROKER_BUSY} if too many long polls are waiting
     */
    public <T> CompletionStage<T> longPoll(Duration wait, Supplier<CompletionStage<T>> call) {
        if (wait.isZero()) {
            return call.get();
        }
        Holder client = client();
        permits().longPolls().acquire(client);
        try {
            return call.get()
                    .whenComplete((result, failure) -> permits().longPolls().release(client));
        } catch (RuntimeException e) {
            permits().longPolls().release(client);
            throw e;
        }
    }

    /**
     * Cancels the call if the client disconnects before the response begins. A client that closes only its sending side
     * is still connected.
     */
    public void cancelOnDisconnect(Future<?> call) {
        isClientWatched = true;
        var _ = closed.thenRun(() -> call.cancel(true));
    }

    /**
     * Finds out whether the client of {@link #cancelOnDisconnect} can still receive a response, and otherwise ends the
     * exchange. The future is already complete unless the client has to be probed. It then completes on a worker thread.
     */
    public CompletableFuture<Boolean> confirmClient() {
        return confirmClient(CONFIRM_PAUSES);
    }

    private CompletableFuture<Boolean> confirmClient(int pausesLeft) {
        if (closeIfDisconnected(pausesLeft > 0) || prober == null || pausesLeft == 0) {
            return CompletableFuture.completedFuture(!isClosed());
        }
        return CompletableFuture.completedFuture(pausesLeft - 1)
                .thenComposeAsync(
                        this::confirmClient,
                        CompletableFuture.delayedExecutor(CONFIRM_PAUSE_MILLIS, TimeUnit.MILLISECONDS, executor()));
    }

    private boolean closeIfDisconnected(boolean isProbeDue) {
        if (isClientWatched && channel.isOpen() && needsProbing()) {
            if (isProbeDue) {
                prober.probe();
            }
            if (prober.isClientGone()) {
                abort();
            }
        }
        if (!channel.isOpen()) {
            close();
        }
        return isClosed();
    }

    /** The lock holds back the response, after which the client may send its next request. */
    private synchronized boolean needsProbing() {
        if (responding.isDone() || isResponseComplete) {
            return false;
        }
        if (prober == null) {
            prober = channel.checkForClose().orElse(null);
        }
        return prober != null;
    }

    /**
     * Counts the request line and headers against the node's header memory limit until the exchange ends. If they do
     * not fit, rejects the request and returns false.
     */
    public synchronized boolean tryHoldHead(long bytes) {
        try {
            headBytes = isClosed ? 0 : bytes;
            all.acquireHead(headBytes);
            return true;
        } catch (BrokerException e) {
            headBytes = 0;
            refuse(e);
            return false;
        }
    }

    public HttpPermits permits() {
        return all.permits();
    }

    /** Returns the client as the holder of one permit. */
    public Holder client() {
        return Holder.host(channel.peerAddress(), 1);
    }

    /** Sets how long the client may read nothing before it is disconnected. */
    public void setIdleMax(Duration idleMax) {
        stalls.setIdleMax(idleMax);
    }

    /** Marks a response that continues until the client disconnects, so that a shutdown does not wait for it. */
    public void markEndless() {
        isEndless = true;
    }

    /** An upload that is still arriving is not awaited, because a stopping node would refuse it anyway. */
    boolean isAwaitedAtShutdown() {
        return !isEndless && !isReceiving;
    }

    /** @param isReceiving whether the node is waiting for more of the request body */
    public void setReceiving(boolean isReceiving) {
        this.isReceiving = isReceiving;
    }

    void received(int bytes) {
        stalls.recordProgress(bytes);
    }

    /** Records response bytes that were queued for the socket. They count as unsent until {@link #sent} is called. */
    public synchronized void written(int bytes) {
        if (unsentBytes == 0 && !isClosed) {
            sent = new CompletableFuture<>();
        }
        unsentBytes += bytes;
        response.growTo(unsentBytes);
        request.close();
        responding.complete(null);
    }

    /** Returns a stage that completes just before the first write of the response, which may block. */
    public CompletionStage<Void> whenResponding() {
        return responding;
    }

    public synchronized boolean hasLargeBacklog() {
        return unsentBytes > HttpMemory.TINY_BYTES;
    }

    public void sent(int bytes) {
        stalls.recordProgress(bytes);
        CompletableFuture<Void> drained;
        synchronized (this) {
            unsentBytes -= bytes;
            drained = unsentBytes == 0 ? sent : SENT;
        }
        closeIfDone();
        drained.complete(null);
    }

    /**
     * Returns a future that completes once all queued bytes are written to the socket, or the connection is closed. It
     * may complete on any thread.
     */
    public synchronized CompletableFuture<Void> whenSent() {
        return sent;
    }

    /**
     * Returns whether the client has disconnected. Writers must check this, because a write to a reset HTTP/2 stream
     * does not fail.
     */
    public synchronized boolean isClosed() {
        return isClosed;
    }

    CompletableFuture<Void> whenClosed() {
        return closed;
    }

    boolean isConnected() {
        return channel.isOpen() && !isClosed();
    }

    public void completeResponse() {
        synchronized (this) {
            isResponseComplete = true;
        }
        closeIfDone();
    }

    private void closeIfDone() {
        synchronized (this) {
            if (!isResponseComplete || unsentBytes > 0) {
                return;
            }
        }
        close();
    }

    /** Disconnects the client if it has stalled. Called once per {@link StallDetector#TICK}. */
    void check(boolean areRequestsContended, boolean areResponsesContended) {
        if (refusal != null) {
            ticksSinceRefusal.incrementAndGet();
        }
        if (closeIfDisconnected(PROBE_TICKS.contains(prober == null ? 0 : ticksWithProber.incrementAndGet()))) {
            return;
        }
        if (isReceiving
                ? stalls.tick(areRequestsContended)
                : !whenSent().isDone() && stalls.tick(areResponsesContended)) {
            abort();
        }
    }

    /**
     * Closes the connection without sending what is queued, so that the client sees that the response is incomplete.
     * With HTTP/2 this also ends the connection's other streams, because Grizzly has no public way to reset a single
     * stream.
     */
    public void abort() {
        channel.terminate();
        close();
    }

    public void close() {
        long heldHeadBytes;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            heldHeadBytes = headBytes;
        }
        request.close();
        response.close();
        all.remove(this, heldHeadBytes);
        whenSent().complete(null);
        closed.complete(null);
    }
}
