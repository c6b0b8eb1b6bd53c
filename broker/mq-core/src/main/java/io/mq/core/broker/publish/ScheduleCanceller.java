package io.mq.core.broker.publish;

import io.mq.core.broker.shard.Shards;
import io.mq.core.command.queue.UnscheduleCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Cancels scheduled messages of one topic. Thread-safe and non-blocking. */
record ScheduleCanceller(Shards shards, Topic topic) {

    /** The most messages in one command, which keeps the state machine's work per command short. */
    private static final int COMMAND_MESSAGES_MAX = 1000;

    /** Returns how many of the messages were still scheduled, and are now cancelled. */
    CompletableFuture<Integer> cancel(List<Place> messages) {
        String what = "up to %d scheduled messages of topic '%s'".formatted(messages.size(), topic.name());
        return messages.isEmpty()
                ? CompletableFuture.completedFuture(0)
                : shards.deletions().submitRequested(what, () -> cancelByPartition(messages));
    }

    private CompletableFuture<Integer> cancelByPartition(List<Place> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(place -> place.log().main()))
                .entrySet()
                .stream()
                .filter(each ->
                        each.getKey().topicId() == topic.id() && each.getKey().partition() < topic.partitions())
                .map(each -> cancel(each.getKey(), each.getValue()))
                .reduce(CompletableFuture.completedFuture(0), ScheduleCanceller::sum);
    }

    private CompletableFuture<Integer> cancel(PartitionId partition, List<Place> messages) {
        if (messages.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        if (messages.size() > COMMAND_MESSAGES_MAX) {
            return cancelHalves(partition, messages);
        }
        return shards.of(topic, partition.partition())
                .journal()
                .submit(new UnscheduleCommand(partition, List.copyOf(messages), Optional.empty(), List.of()))
                .thenCompose(isDone -> {
                    if (isDone || messages.size() == 1) {
                        return CompletableFuture.completedFuture(isDone ? messages.size() : 0);
                    }
                    // The command does nothing if even one message has fallen due. Retrying all the others together
                    // could fail for as long as messages keep falling due, whereas halving ends within ten rounds.
                    return cancelHalves(partition, stillWaiting(partition, messages));
                });
    }

    private CompletableFuture<Integer> cancelHalves(PartitionId partition, List<Place> messages) {
        int middle = messages.size() / 2;
        return sum(
                cancel(partition, messages.subList(0, middle)),
                cancel(partition, messages.subList(middle, messages.size())));
    }

    private List<Place> stillWaiting(PartitionId partition, List<Place> messages) {
        return shards.state().delayIndexes(topic, partition.partition()).stream()
                .flatMap(index -> messages.stream()
                        .filter(place -> place.log().equals(index.log()) && index.isWaiting(place.offset())))
                .toList();
    }

    private static CompletableFuture<Integer> sum(CompletableFuture<Integer> one, CompletableFuture<Integer> other) {
        return one.thenCombine(other, Integer::sum);
    }
}
