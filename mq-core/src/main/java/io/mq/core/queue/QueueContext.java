package io.mq.core.queue;

import io.mq.core.command.Command;
import io.mq.core.command.CopyMessagesCommand;
import io.mq.core.command.SettleCommand;
import io.mq.core.command.SettleCommand.Verdict;
import io.mq.core.command.UnscheduleCommand;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.Attempts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.Names;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What all queues of a node share.
 *
 * @param background bounds the messages that are loaded for commands, over all groups and partitions
 */
record QueueContext(
        QueueHost host,
        StateView state,
        DeliveryContext delivery,
        StoredRecords records,
        Intake intake,
        StateMemory memory,
        MemoryAccount background,
        RandomGenerator random) {
    /** Of one call, and of one command. */
    static final int MESSAGES_MAX = 1000;

    /** What one answer or command carries of records, unless a single one is larger. With what is said of each, it stays below 1 MiB. */
    static final int BYTES_MAX = 512 << 10;

    /** Of one step's records while they are read, decoded and encoded again, unless a single one is larger. */
    private static final int STEP_HEAP_BYTES = 3 << 20;

    long now() {
        return delivery.clock().millis();
    }

    /** Works something out on a thread that may wait for the disk. */
    <T> CompletableFuture<T> read(Supplier<T> reading) {
        return CompletableFuture.completedFuture(reading).thenApplyAsync(Supplier::get, delivery::execute);
    }

    /**
     * As {@link #read}, for a read that changes nothing. A queue's state names a dead letter or copy a moment before its log shows
     * it, so a read that comes too early is repeated.
     */
    <T> CompletableFuture<T> query(Supplier<T> reading) {
        return Attempts.of(
                () -> read(reading),
                failure -> failure instanceof BrokerException refusal && refusal.reason() == Reason.NOT_LEADER,
                Failures::cause);
    }

    /** As {@link #read}, for work that ends with a command. It waits while earlier steps, or their commands, fill the background share. */
    <T> CompletableFuture<T> readAndSubmit(Supplier<CompletableFuture<T>> work) {
        MemoryAccount.Reservation step = background.reserve(STEP_HEAP_BYTES);
        return step.granted(Runnable::run)
                .thenComposeAsync(
                        granted -> {
                            // Not held until the result, which may need a further step.
                            try (step) {
                                return work.get();
                            }
                        },
                        delivery::execute);
    }

    CompletableFuture<List<Optional<DeliveryState>>> settle(Topic topic, QueueId queue, List<Verdict> verdicts) {
        return submit(
                topic,
                queue,
                new SettleCommand(queue, now(), state.settings(queue.group()).retries(), verdicts));
    }

    /** Nobody waits for these: where they are lost, the leases expire. */
    void settleUnanswered(Topic topic, QueueId queue, List<Verdict> verdicts) {
        for (int from = 0; from < verdicts.size(); from += MESSAGES_MAX) {
            var unused = settle(topic, queue, verdicts.subList(from, Math.min(verdicts.size(), from + MESSAGES_MAX)));
        }
    }

    <R> CompletableFuture<R> submit(Topic topic, QueueId queue, Command<R> command) {
        return submit(topic, queue.partition().partition(), command);
    }

    /** A command that carries messages is charged to the background share until it is applied. */
    <R> CompletableFuture<R> submit(Topic topic, int partition, Command<R> command) {
        if (!(command instanceof CopyMessagesCommand || command instanceof UnscheduleCommand)) {
            return host.submit(topic, partition, command);
        }
        int bytes = command.sizeInBytes();
        CompletableFuture<R> submitted = host.submit(topic, partition, command);
        background.charge(bytes);
        return submitted.whenComplete((answer, failure) -> background.release(bytes));
    }

    /** The topic of a queue group, as everybody who was answered before has left them. */
    CompletableFuture<Topic> upToDate(String group, String topic) {
        return host.caughtUp().thenApply(done -> {
            Topic found = state.requireTopic(topic);
            requireQueue(group);
            return found;
        });
    }

    /** @throws BrokerException {@link Reason#GROUP_NOT_FOUND} or {@link Reason#WRONG_ACK_MODE} */
    GroupSettings requireQueue(String group) {
        GroupSettings settings = state.settings(group);
        if (!settings.isQueue()) {
            throw state.hasGroup(group)
                    ? Queues.logGroup(group)
                    : BrokerException.of(
                            Reason.GROUP_NOT_FOUND,
                            "queue group '%s' does not exist; its first receive creates it"
                                    .formatted(Names.requireValid("consumer_group", group, Names.CHARS_MAX)),
                            Map.of("consumer_group", group));
        }
        return settings;
    }

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
