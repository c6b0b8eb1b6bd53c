package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.cluster.ratisfixes.Payloads;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Submits numbered commands until stopped, usually to the replica that claims to lead. Each burst of commands goes to a
 * single replica, because commands sent to different replicas have no defined order.
 */
final class CommandProducer extends Thread {

    private static final int BURST_MAX = 8;
    private static final int IDLE_MILLIS = 20;

    /**
     * One in this many commands has a large payload. They are kept rare, because the state machines keep all payloads
     * in memory.
     */
    private static final int LARGE_ONE_IN = 30;

    /** The timeout for a command's result. It is far longer than an isolated leader takes to step down. */
    private static final int ANSWER_SECONDS_MAX = 40;

    private final String producer;
    private final ReplicaGroup group;
    private final CommandLedger ledger;
    private final Random random;
    private volatile boolean isStopped;
    private volatile long busyUntilNanos = System.nanoTime();
    private int number;

    CommandProducer(String producer, ReplicaGroup group, CommandLedger ledger, Random random) {
        super("producer-" + producer);
        this.producer = producer;
        this.group = group;
        this.ledger = ledger;
        this.random = random;
    }

    /** Stops the producer, and waits until every submitted command has a result. */
    void end() throws InterruptedException {
        isStopped = true;
        join();
    }

    /** Keeps commands in flight for this long. At other times the producer pauses between bursts to save CPU time. */
    void stayBusy(long millis) {
        busyUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public void run() {
        while (!isStopped) {
            Optional<Replica> target = target();
            if (target.isEmpty() || !submitTo(target.get()) || System.nanoTime() - busyUntilNanos > 0) {
                idle();
            }
        }
    }

    private Optional<Replica> target() {
        List<Replica> running = List.copyOf(group.running());
        if (running.isEmpty()) {
            return Optional.empty();
        }
        List<Replica> leading = running.stream().filter(CommandProducer::leads).toList();
        List<Replica> candidates = leading.isEmpty() || random.nextInt(10) == 0 ? running : leading;
        return Optional.of(candidates.get(random.nextInt(candidates.size())));
    }

    private static boolean leads(Replica replica) {
        try {
            return replica.info().isLeader();
        } catch (RuntimeException e) {
            // The replica is shutting down.
            return false;
        }
    }

    /** Submits a few commands, and returns whether any was acknowledged. */
    private boolean submitTo(Replica target) {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        int count = 1 + random.nextInt(BURST_MAX);
        for (int i = 0; i < count; i++) {
            int filler = random.nextInt(LARGE_ONE_IN) == 0 ? Payloads.BYTES_MIN : 0;
            String text = "%s:%d".formatted(producer, number++) + " ".repeat(filler);
            CompletableFuture<Boolean> answer = target.journal().submit(command(text));
            answers.add(answer.handle((value, failure) -> recordResult(text, failure))
                    .completeOnTimeout(null, ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .thenApply(isAcknowledged -> {
                        if (isAcknowledged == null) {
                            ledger.recordUnexpected(text, "none by " + target.id());
                        }
                        return Boolean.TRUE.equals(isAcknowledged);
                    }));
        }
        return answers.stream().map(CompletableFuture::join).reduce(false, Boolean::logicalOr);
    }

    private boolean recordResult(String text, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause == null) {
            ledger.acknowledge(producer, text);
            return true;
        }
        if (!(cause instanceof BrokerException answer)) {
            ledger.recordUnexpected(text, cause);
        } else if (answer.reason() != Reason.OUTCOME_UNKNOWN) {
            ledger.refuse(text);
        }
        return false;
    }

    private static void idle() {
        try {
            TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
