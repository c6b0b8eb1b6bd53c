package io.mq.system.chaos.queue;

import com.google.protobuf.ByteString;
import io.mq.proto.DeliveryState;
import io.mq.proto.Message;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.system.chaos.workload.Connection;
import io.mq.system.chaos.workload.FailedCalls;
import io.mq.system.chaos.workload.GapClock;
import io.mq.system.chaos.workload.Probe;
import io.mq.system.chaos.workload.QueueReport.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A member of the queue group. It acks most messages; now and then it nacks, releases, rejects, hangs, crashes or
 * leaves.
 */
final class QueueWorker implements Probe {

    /** The lease duration. It is short, so that some leases expire before the server is killed again. */
    static final int LEASE_MILLIS = 1000;

    /**
     * The lease duration of a STEADY worker. It is long enough to settle a message after an election or a quick
     * restart.
     */
    private static final int STEADY_LEASE_MILLIS = 15_000;

    private static final Duration HANG = Duration.ofMillis(LEASE_MILLIS * 3 / 2);

    /**
     * For each batch, a worker crashes with a probability of 1 / FAULT_ODDS. Hanging, leaving the group and renewing
     * the leases each have the same probability.
     */
    private static final int FAULT_ODDS = 40;

    /**
     * The longest simulated processing time. Workers must hold messages for a while, or the checks could not catch a
     * server that delivers a key's next message too early.
     */
    private static final int WORK_MILLIS_MAX = 100;

    enum Kind {
        STREAM,
        /** Uses a stream that delivers several messages with the same key at once. */
        KEY_RUNS,
        UNARY,
        /** Uses unary calls and a long lease, and never hangs, crashes or leaves. */
        STEADY
    }

    private record Task(Message message, MessageHistory.Delivery delivery, Action action) {

        Settlement as(Action asked) {
            return Settlement.newBuilder()
                    .setToken(message.getToken())
                    .setAction(asked)
                    .build();
        }
    }

    private final Kind kind;
    private final Random random;
    private final QueueLedger ledger;
    private final FailedCalls failedCalls;
    private final GapClock gaps;

    /** The settlements that are unsent or unanswered. They are retried on the next connection if necessary. */
    private final List<Task> tasks = new ArrayList<>();

    /** Creates a worker. It reports each confirmed ack to {@code gaps}, which measures the time between acks. */
    QueueWorker(Kind kind, Random random, QueueLedger ledger, FailedCalls failedCalls, GapClock gaps) {
        this.kind = kind;
        this.random = random;
        this.ledger = ledger;
        this.failedCalls = failedCalls;
        this.gaps = gaps;
    }

    @Override
    public void use(Connection connection) {
        failedCalls.repeatUntilFailure(() -> {
            try (Leases leases = open(connection)) {
                var _ = settle(leases);
                boolean isAlive = true;
                while (isAlive) {
                    isAlive = workOnBatch(connection, leases);
                }
            }
        });
    }

    Leases open(Connection connection) {
        String name = kind + "-" + ledger.now();
        return switch (kind) {
            case STREAM, KEY_RUNS ->
                StreamLeases.open(connection, ledger, name, kind == Kind.KEY_RUNS, random.nextBoolean());
            case UNARY -> new UnaryLeases(connection, ledger, name, LEASE_MILLIS);
            case STEADY -> new UnaryLeases(connection, ledger, name, STEADY_LEASE_MILLIS);
        };
    }

    /** Leases and settles one batch. Returns false if the worker crashed or left. */
    boolean workOnBatch(Connection connection, Leases leases) {
        Leases.Leased leased = leases.take();
        List<Message> waiting = begin(leased.messages(), leased.askedAt());
        connection.pause(Duration.ofMillis(random.nextInt(WORK_MILLIS_MAX)));
        if (kind != Kind.STEADY && !tasks.isEmpty() && !survives(connection, leases)) {
            tasks.clear();
            return false;
        }
        while (true) {
            Set<ByteString> failedKeys = settle(leases);
            waiting.removeIf(message -> failedKeys.contains(message.getKey()));
            if (waiting.isEmpty()) {
                return true;
            }
            waiting = begin(waiting, leased.askedAt());
            // Each message in the new tasks shares its lease with an earlier message that has the same key. That lease
            // may have expired by now, and the server counts an expiry as an attempt only for the lease's first
            // message. So tell the ledger to accept a redelivery of these messages with an unchanged attempt number.
            allowRevocation();
        }
    }

    /**
     * Creates tasks for the messages that can be processed now. Returns the other messages, which must wait until an
     * earlier message with the same key is acked.
     */
    private List<Message> begin(List<Message> messages, long askedAt) {
        List<Message> waiting = new ArrayList<>();
        Set<ByteString> keys = new HashSet<>();
        for (Message message : messages) {
            if (kind == Kind.KEY_RUNS && message.hasKey() && !keys.add(message.getKey())) {
                waiting.add(message);
            } else {
                tasks.add(new Task(message, ledger.delivered(message, askedAt), choose(message)));
            }
        }
        return waiting;
    }

    private Action choose(Message message) {
        return switch (random.nextInt(100)) {
            case 0 -> Action.REJECT;
            case 1, 2 -> Action.RELEASE;
            case 3, 4, 5, 6, 7 -> Action.NACK;
            default -> message.containsHeaders(QueueLoadProducer.POISON) ? Action.NACK : Action.ACK;
        };
    }

    private boolean survives(Connection connection, Leases leases) {
        switch (random.nextInt(FAULT_ODDS)) {
            case 0 -> {
                ledger.count(Count.CRASHES);
                return false;
            }
            case 1 -> {
                allowRevocation();
                leases.leave();
                return false;
            }
            case 2 -> {
                ledger.count(Count.HANGS);
                connection.pause(HANG);
            }
            case 3 ->
                leases.settle(tasks.stream().map(task -> task.as(Action.RENEW)).toList());
            default -> {}
        }
        return true;
    }

    private void allowRevocation() {
        tasks.forEach(task -> ledger.allowRevocation(task.delivery));
    }

    /** Sends the pending settlements. Returns the keys of all messages that the server did not confirm as done. */
    private Set<ByteString> settle(Leases leases) {
        Set<ByteString> failedKeys = new HashSet<>();
        if (tasks.isEmpty()) {
            return failedKeys;
        }
        List<Task> sent = List.copyOf(tasks);
        sent.forEach(task -> ledger.settling(task.delivery, task.action));
        Iterator<SettleResult> results = leases.settle(
                        sent.stream().map(task -> task.as(task.action)).toList())
                .iterator();
        for (Task task : sent) {
            SettleResult result = results.next();
            if (ledger.settled(task.delivery, result)) {
                tasks.remove(task);
            }
            if (result.getState() == DeliveryState.DONE) {
                gaps.recordProgress(System.nanoTime());
            } else {
                failedKeys.add(task.message.getKey());
            }
        }
        return failedKeys;
    }

    @Override
    public GapClock gaps() {
        return gaps;
    }
}
