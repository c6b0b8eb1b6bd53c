package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.kafka.AssignTopicsCommand;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.task.BackgroundTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps {@code delete_settled} from deleting what Kafka's members have yet to read. The coordinator stores a member's
 * topics before the member learns of them. Whenever such a topic has {@code delete_settled}, its partitions keep all
 * messages until the group has an offset, and this class gives the group one.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class KafkaRetention {

    /**
     * How long a group with members keeps a topic that none of them has. The topic may be created again, or be between
     * two owners in a rebalance, for which Kafka's consumers allow 5 minutes by default. Without a limit, a pattern
     * would collect names.
     */
    private static final Duration OWNER_WAIT = Duration.ofMinutes(10);

    /** @param exists makes the wait start again when the topic is deleted or created */
    private record Unowned(String group, String topic, boolean exists) {}

    private final Shards shards;
    private final KafkaMembers members;
    private final GroupSequencer sequencer;
    private final GroupConfigurer configurer;
    private final LongSupplier nanoClock;
    private final BackgroundTask task;

    /** The groups with background work in flight. */
    private final Set<String> updating = ConcurrentHashMap.newKeySet();

    /** Accessed only by {@link #review}. */
    private Map<Unowned, Long> unownedSinceNanos = Map.of();

    public KafkaRetention(
            Shards shards,
            KafkaMembers members,
            GroupSequencer sequencer,
            GroupConfigurer configurer,
            LongSupplier nanoClock) {
        this.shards = shards;
        this.members = members;
        this.sequencer = sequencer;
        this.configurer = configurer;
        this.nanoClock = nanoClock;
        this.task = shards.tasks().add("the topics of Kafka groups cannot be stored");
    }

    public void startOn(ScheduledExecutorService scheduler) {
        task.repeat(scheduler, Duration.ofSeconds(1), this::review);
    }

    /** Stores topics that {@link KafkaMembers} already shows as assigned. */
    public CompletableFuture<Void> retain(String group, List<Topic> topics) {
        // The sequencer keeps a removal that is in flight from undoing this.
        return sequencer
                .commit(group, () -> store(shards.coordinatorShard(group), group, unstored(group, topics), true))
                .thenCompose(stored -> configurer.begin(group, lackingOffsets(group, topics)));
    }

    /** Catches up on {@link #retain} for a member that joined before an upgrade, or that was taken for gone. */
    public void retainLater(String group, List<Topic> topics) {
        if (!unstored(group, topics).isEmpty() || !lackingOffsets(group, topics).isEmpty()) {
            update(group, () -> retain(group, topics));
        }
    }

    private List<String> unstored(String group, List<Topic> topics) {
        Shard shard = shards.coordinatorShard(group);
        Set<String> stored = shard.state().assignedTopics().topicsOf(group);
        return topics.stream()
                .map(Topic::name)
                .filter(name -> !stored.contains(name))
                .toList();
    }

    private List<Topic> lackingOffsets(String group, List<Topic> topics) {
        return topics.stream()
                .filter(topic -> topic.config().get(TopicSetting.DELETE_SETTLED).orElse(false)
                        && !shards.state().hasOffsetsInAllPartitions(group, topic))
                .toList();
    }

    private static CompletableFuture<Void> store(Shard shard, String group, List<String> topics, boolean isAssigned) {
        return Chunks.inTurn(
                topics,
                AssignTopicsCommand.TOPICS_MAX,
                some -> shard.journal().submit(new AssignTopicsCommand(group, some, isAssigned)));
    }

    private void review() {
        Map<Unowned, Long> unowned = new HashMap<>();
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading()) {
                shard.state().assignedTopics().groups().forEach(group -> review(shard, group, unowned));
            }
        }
        unownedSinceNanos = unowned;
    }

    private void review(Shard shard, String group, Map<Unowned, Long> unowned) {
        long now = nanoClock.getAsLong();
        boolean hasMembers = members.hasMembers(group);
        List<Topic> read = new ArrayList<>();
        List<String> removable = new ArrayList<>();
        List<String> stored =
                shard.state().assignedTopics().topicsOf(group).stream().sorted().toList();
        Set<String> unassigned = Set.copyOf(members.unassigned(group, stored));
        for (String name : stored) {
            Optional<Topic> topic = shards.state().topic(name);
            if (!unassigned.contains(name)) {
                topic.filter(present -> hasMembers).ifPresent(read::add);
                continue;
            }
            // The group gets no offsets here, which would hold messages back for good if it has unsubscribed.
            long since = unowned.computeIfAbsent(
                    new Unowned(group, name, topic.isPresent()), key -> unownedSinceNanos.getOrDefault(key, now));
            if (!hasMembers || now - since >= OWNER_WAIT.toNanos()) {
                removable.add(name);
            }
        }
        List<Topic> lacking = lackingOffsets(group, read);
        if (!lacking.isEmpty()) {
            update(group, () -> configurer.begin(group, lacking));
        } else if (!removable.isEmpty()) {
            update(group, () -> sequencer.change(group, () -> removeUnassigned(shard, group, removable)));
        }
    }

    private CompletableFuture<Void> removeUnassigned(Shard shard, String group, List<String> topics) {
        List<String> unassigned = members.unassigned(group, topics);
        // A deposed coordinator forgets its members.
        return store(shard, group, shard.leadership().isLeading() ? unassigned : List.of(), false);
    }

    private void update(String group, Supplier<CompletableFuture<Void>> work) {
        if (updating.add(group)) {
            var _ = task.track("group '" + group + "'", work).whenComplete((done, failure) -> updating.remove(group));
        }
    }
}
