package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.ReadPool;
import io.mq.core.message.PartitionId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Streams the messages of one or more partitions to one subscriber. A subscription is an actor: its work is done in
 * serialized tasks, called runs, which are triggered by new messages, new credit or an assignment change. An idle
 * subscription holds no thread, and a slow subscription uses no more memory than an idle one.
 *
 * <p>A run starts on the I/O thread of the subscriber's connection, if there is one, and sends messages from the tail
 * cache. Any remaining work continues in the shared pool, whose threads may block on the disk.
 *
 * <p>The public methods are thread-safe and non-blocking.
 */
public final class Subscription {

    private static final Logger LOG = System.getLogger(Subscription.class.getName());

    /** The number of messages sent or skipped before a subscription yields its pool thread to other subscriptions. */
    private static final int RUN_MESSAGES_MAX = 512;

    /**
     * The number of messages sent or skipped before a subscription yields an I/O thread, which also serves other
     * connections. A reader with more to send is lagging, and continues in the pool.
     */
    private static final int SOCKET_RUN_MESSAGES_MAX = 64;

    /**
     * The node counts as busy above this number of active subscriptions. At or below it, subscriptions do not
     * noticeably delay each other, so even a lagging one starts sending as soon as it is woken.
     */
    private static final int UNCROWDED_SUBSCRIPTIONS_MAX = 32;

    /**
     * On a busy node, a subscription starts sending immediately only if it has at most this many unsent messages.
     * Otherwise it waits for its turn in the {@link FairExecutor}. A node is busy while more than
     * {@code UNCROWDED_SUBSCRIPTIONS_MAX} subscriptions are active.
     */
    private static final int IMMEDIATE_BACKLOG_MAX = 8;

    private static final int IDLE = 0;
    private static final int SCHEDULED = 1;
    private static final int RUNNING = 2;
    private static final int RUNNING_AND_SIGNALLED = 3;

    private static final long READY = Long.MIN_VALUE;

    private final Subscriber subscriber;
    private final DeliveryContext context;
    private final ReaderMemory memory;
    private final Runnable onEnded;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final Queue<Runnable> controls = new ConcurrentLinkedQueue<>();

    /** The reader of each partition. Modified only by this subscription's runs, but read by any thread. */
    private final Map<PartitionId, PartitionReader> readers = new ConcurrentHashMap<>();

    /** The readers in round-robin order. This field and the next two are accessed only by this subscription's runs. */
    private final List<PartitionReader> roundRobin = new ArrayList<>();

    /**
     * The list index of the reader that sends next. The index is kept between runs, so that a subscriber
     * with little credit still gets messages from every partition.
     */
    private int turn;

    private boolean hasEnded;

    /** Whether a run has held messages back because the group is paused. */
    private volatile boolean isPaused;

    private volatile Runnable permissionCheck = () -> {};

    /**
     * The time since which the subscriber has been unable to accept messages, or {@link #READY} if it is not blocked.
     */
    private final AtomicLong blockedSinceNanos = new AtomicLong(READY);

    /** @param onEnded called once, after this subscription has sent its last message */
    Subscription(Subscriber subscriber, DeliveryContext context, ReaderMemory memory, Runnable onEnded) {
        this.memory = memory;
        this.subscriber = subscriber;
        this.context = context;
        this.onEnded = onEnded;
    }

    /**
     * Sets a check that runs before each read. If the check throws a {@link BrokerException}, the subscription ends.
     */
    public void checkBeforeSending(Runnable check) {
        permissionCheck = check;
    }

    /** Signals that the subscriber can accept messages again. */
    public void resume() {
        signal();
    }

    /** Looks whether the group's pause has ended. */
    void reviewPause() {
        if (isPaused) {
            isPaused = false;
            signal();
        }
    }

    /** Ends the subscription without notifying the subscriber, which has disconnected. */
    public void cancel() {
        control(() -> end(null));
    }

    /** Returns a future that completes when the subscriptions have acted on all earlier calls, such as {@link #cancel}. */
    public static CompletableFuture<Void> afterEarlierCalls(Collection<Subscription> subscriptions) {
        return CompletableFuture.allOf(subscriptions.stream()
                .map(subscription -> {
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    subscription.control(() -> done.complete(null));
                    return done;
                })
                .toArray(CompletableFuture[]::new));
    }

    /** Ends the subscription immediately, and notifies the subscriber unless {@code reason} is null. */
    void end(BrokerException reason) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        readers.values().forEach(reader -> reader.stopWaiting(context.waiters()));
        readers.clear();
        roundRobin.clear();
        memory.resize(0);
        try {
            if (reason != null) {
                subscriber.end(reason);
            }
        } finally {
            onEnded.run();
        }
    }

    /** Ends the subscription asynchronously and notifies the subscriber of the reason. */
    public void endLater(BrokerException reason) {
        control(() -> end(reason));
    }

    private void stop(PartitionReader reader) {
        reader.stopWaiting(context.waiters());
        roundRobin.remove(reader);
        turn = 0;
    }

    /** Adds a partition asynchronously. The factory opens its reader during this subscription's next run. */
    void assign(ReaderFactory factory) {
        control(() -> open(factory));
    }

    /** Opens a partition reader, and may block on the disk. Returns null if there is nothing to open now. */
    @FunctionalInterface
    interface ReaderFactory {
        PartitionReader open();
    }

    private void open(ReaderFactory factory) {
        if (hasEnded) {
            return;
        }
        try {
            PartitionReader reader = factory.open();
            if (reader != null) {
                reader.onAppend(this::signal);
                PartitionReader replaced = readers.get(reader.partition());
                if (replaced != null) {
                    stop(replaced);
                }
                memory.resize(roundRobin.size() + 1);
                subscriber.assigned(reader);
                readers.put(reader.partition(), reader);
                roundRobin.add(reader);
            }
        } catch (BrokerException e) {
            end(e);
        }
    }

    /** Stops reading a partition. {@code onReleased} is called once no more of its messages will be sent. */
    void revoke(PartitionId partition, Runnable onReleased) {
        control(() -> {
            PartitionReader revoked = readers.remove(partition);
            if (revoked == null) {
                onReleased.run();
                return;
            }
            stop(revoked);
            memory.resize(roundRobin.size());
            subscriber.revoked(revoked.topic(), partition, revoked.generation(), onReleased);
        });
    }

    /** Returns the next offset to be sent from a partition, or empty if this subscription does not read it. */
    OptionalLong position(PartitionId partition) {
        PartitionReader reader = readers.get(partition);
        return reader == null ? OptionalLong.empty() : OptionalLong.of(reader.position());
    }

    /** Returns the log end offset of each partition that this subscription reads. */
    public Map<PartitionId, Long> ends() {
        Map<PartitionId, Long> ends = new HashMap<>();
        readers.forEach((partition, reader) -> ends.put(partition, reader.end()));
        return ends;
    }

    /**
     * Returns how long the subscriber has been stalled, or 0 if it is not. Stalled means that it accepts nothing,
     * although messages are waiting and the node has memory to send them. Must be called periodically, because this
     * method also resets the stall timer while the node has nothing that it could send.
     */
    long stalledNanos() {
        long since = blockedSinceNanos.get();
        long now = context.nanoTime();
        if (since == READY) {
            return 0;
        }
        boolean hasMessages = readers.values().stream()
                .anyMatch(reader -> !reader.isAtEnd() && !reader.isGroupPaused(context.clock()));
        if (!hasMessages || subscriber.isWaitingForMemory()) {
            blockedSinceNanos.compareAndSet(since, now);
            return 0;
        }
        return now - since;
    }

    private void control(Runnable action) {
        controls.add(action);
        signal();
    }

    private void signal() {
        while (true) {
            int now = state.get();
            if (now == SCHEDULED || now == RUNNING_AND_SIGNALLED) {
                return;
            }
            if (state.compareAndSet(now, now == IDLE ? SCHEDULED : RUNNING_AND_SIGNALLED)) {
                if (now == IDLE) {
                    context.activeSubscriptions().incrementAndGet();
                    schedule();
                }
                return;
            }
        }
    }

    private void schedule() {
        Optional<Executor> socket = subscriber.socket();
        boolean isTaken = socket.isPresent() && controls.isEmpty() && trySubmit(socket.get(), this::runOnSocket);
        if (!isTaken) {
            scheduleInPool(() -> runInPool(true));
        }
    }

    private void scheduleInPool(Runnable task) {
        if (!trySubmit(context.executor(), task)) {
            // The pool rejects tasks only during shutdown. The task can be dropped, because the protocol layer notifies
            // the subscribers of the shutdown.
            LOG.log(Level.DEBUG, "A subscription was scheduled after shutdown");
        }
    }

    private static boolean trySubmit(Executor executor, Runnable run) {
        try {
            executor.execute(run);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /**
     * @param isFirst true if the subscription has just been woken. On a busy node, a lagging subscription then sends
     *     nothing yet, and is queued in the {@code FairExecutor} by the size of its backlog.
     */
    private void runInPool(boolean isFirst) {
        run(() -> {
            runControls();
            return (isFirst && mustWaitForTurn()) || send(RUN_MESSAGES_MAX, this::sendStored);
        });
    }

    private OptionalInt sendStored(PartitionReader reader) {
        return OptionalInt.of(reader.sendSome(subscriber, context, this::signal));
    }

    private void runOnSocket() {
        run(() -> !controls.isEmpty()
                || mustWaitForTurn()
                || send(SOCKET_RUN_MESSAGES_MAX, reader -> reader.sendNewest(subscriber, context)));
    }

    private boolean mustWaitForTurn() {
        return context.activeSubscriptions().get() > UNCROWDED_SUBSCRIPTIONS_MAX
                && backlog() > IMMEDIATE_BACKLOG_MAX
                && subscriber.isReady();
    }

    /** Returns the number of unsent messages in all readable partitions, or 0 if the subscription has ended. */
    private long backlog() {
        long backlog = 0;
        for (PartitionReader reader : roundRobin) {
            backlog += reader.isDownloading() ? 0 : Math.max(0, reader.end() - reader.position());
        }
        return backlog;
    }

    /** @param work returns true if more work remains, which is then scheduled in the shared pool */
    private void run(BooleanSupplier work) {
        state.set(RUNNING);
        boolean hasMore = false;
        try {
            hasMore = work.getAsBoolean();
        } catch (RuntimeException | Error e) {
            endAfterFailure(e);
        } finally {
            if (hasMore) {
                state.set(SCHEDULED);
                scheduleInPool(new FairExecutor.CatchUp(backlog(), () -> runInPool(false)));
            } else if (state.compareAndSet(RUNNING, IDLE)) {
                context.activeSubscriptions().decrementAndGet();
            } else {
                state.set(SCHEDULED);
                schedule();
            }
        }
    }

    private void endAfterFailure(Throwable e) {
        LOG.log(Level.ERROR, "Delivery to a subscriber failed unexpectedly", e);
        try {
            end(BrokerException.caused(Reason.INTERNAL, "delivery failed: " + e, e));
        } catch (RuntimeException | Error again) {
            LOG.log(Level.DEBUG, "Could not report the failure to the subscriber", again);
        }
    }

    private void runControls() {
        for (Runnable next = controls.poll(); next != null; next = controls.poll()) {
            next.run();
        }
    }

    /** Sends a reader's next messages and returns their number, or empty if the work must move to the shared pool. */
    @FunctionalInterface
    private interface Sending {
        OptionalInt from(PartitionReader reader);
    }

    /**
     * Sends messages until none are left, the subscriber is not ready, or it is time to yield the thread.
     *
     * @return true if more work remains for the shared pool
     */
    private boolean send(int messagesMax, Sending sending) {
        long sent = 0;
        try {
            for (int atEnd = 0; atEnd < roundRobin.size(); turn = (turn + 1) % roundRobin.size()) {
                if (!subscriber.isReady()) {
                    markBlocked(sent > 0);
                    return false;
                }
                PartitionReader reader = roundRobin.get(turn);
                if (reader.isDownloading() || reader.reachedEnd(context.waiters())) {
                    atEnd++;
                    continue;
                }
                if (reader.isGroupPaused(context.clock())) {
                    isPaused = true;
                    break;
                }
                permissionCheck.run();
                OptionalInt some = sending.from(reader);
                if (some.isEmpty()) {
                    return true;
                }
                atEnd = 0;
                sent += some.getAsInt();
                if (sent >= messagesMax || ReadPool.isAdmitted()) {
                    turn = (turn + 1) % roundRobin.size();
                    blockedSinceNanos.set(READY);
                    return true;
                }
            }
        } catch (BrokerException e) {
            end(e);
            return false;
        }
        blockedSinceNanos.set(READY);
        return false;
    }

    private void markBlocked(boolean hasSent) {
        if (hasSent || blockedSinceNanos.get() == READY) {
            blockedSinceNanos.set(context.nanoTime());
        }
    }
}
