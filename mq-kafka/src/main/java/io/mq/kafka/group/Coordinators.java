package io.mq.kafka.group;

import io.mq.core.broker.Broker;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.LimitSettings;
import io.mq.core.error.Failures;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ThreadUtils;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/**
 * Runs a {@link Coordinator} for each shard that this node leads, from the first request for one of its groups, or as
 * soon as the shard has stored members whose sessions must be watched.
 *
 * <p>Thread-safe. Coordinators start and stop on the maintenance thread.
 */
final class Coordinators implements AutoCloseable {

    private static final Logger LOG = System.getLogger(Coordinators.class.getName());

    /** How late a coordinator learns of a new topic, and tells its waiting members that it was deposed. */
    private static final Duration TICK = Duration.ofMillis(250);

    /** How late the end of an adopted member's long session is noticed. */
    private static final Duration OVERDUE_INTERVAL = Duration.ofSeconds(2);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Broker broker;
    private final KafkaGroups groups;
    private final int shards;
    private final Configuration configuration;
    private final TopicFeed topics = new TopicFeed();

    private final ScheduledExecutorService maintenance =
            Executors.newSingleThreadScheduledExecutor(ThreadUtils.createThreadFactory("mq-kafka-groups", true));

    /** Separate from maintenance, where Kafka's coordinator waits for a write when a topic is deleted. */
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(ThreadUtils.createThreadFactory("mq-kafka-membership", true));

    /** The coordinators that are starting, have failed to start, or accept requests. */
    private final Map<Integer, CompletableFuture<Coordinator>> byShard = new ConcurrentHashMap<>();

    /** The coordinators that have threads. Confined to the maintenance thread. */
    private final Map<Integer, Coordinator> running = new HashMap<>();

    Coordinators(Broker broker, Configuration configuration) {
        this.broker = broker;
        this.groups = broker.groups().kafka();
        this.shards = broker.leaderships().size();
        this.configuration = configuration;
        groups.members().onGroupDeleted(this::dropIfEmpty);
        var _ = maintenance.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    private GroupCoordinatorConfig config() {
        int membersMax = configuration.get(LimitSettings.GROUP_MEMBERS_MAX);
        int delay = Math.toIntExact(
                configuration.get(KafkaSettings.INITIAL_REBALANCE_DELAY).toMillis());
        int heartbeat = Math.toIntExact(
                configuration.get(KafkaSettings.HEARTBEAT_INTERVAL).toMillis());
        int session =
                Math.toIntExact(configuration.get(KafkaSettings.SESSION_TIMEOUT).toMillis());
        return GroupCoordinatorConfig.fromProps(Map.ofEntries(
                Map.entry(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG, 1),
                Map.entry(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_BACKGROUND_THREADS_CONFIG, 1),
                Map.entry(GroupCoordinatorConfig.GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG, delay),
                Map.entry(GroupCoordinatorConfig.GROUP_MAX_SIZE_CONFIG, membersMax),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SIZE_CONFIG, membersMax),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_SESSION_TIMEOUT_MS_CONFIG, session),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG, session),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG, session),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG, heartbeat),
                Map.entry(GroupCoordinatorConfig.CONSUMER_GROUP_MIN_HEARTBEAT_INTERVAL_MS_CONFIG, heartbeat),
                // The coordinator forgets empty groups within KafkaMembers.EMPTY_GROUP_LIFETIME. That deletes no
                // committed offset, because it has only copies.
                Map.entry(GroupCoordinatorConfig.OFFSETS_RETENTION_MINUTES_CONFIG, 1),
                Map.entry(
                        GroupCoordinatorConfig.OFFSETS_RETENTION_CHECK_INTERVAL_MS_CONFIG,
                        Math.min(session, 60_000L))));
    }

    /** Returns the group's coordinator once it has started. The future fails if this node is not the coordinator. */
    CompletableFuture<Coordinator> of(String group) {
        return ofShard(groups.shardOf(group));
    }

    /** Returns the coordinators of all shards that this node leads. */
    List<CompletableFuture<Coordinator>> all() {
        return IntStream.range(0, shards)
                .filter(groups::leads)
                .mapToObj(this::ofShard)
                .toList();
    }

    private CompletableFuture<Coordinator> ofShard(int shard) {
        if (!groups.leads(shard)) {
            return CompletableFuture.failedFuture(notCoordinator());
        }
        return byShard.computeIfAbsent(shard, this::start).thenApply(coordinator -> {
            if (!isCurrent(coordinator)) {
                throw notCoordinator();
            }
            return coordinator;
        });
    }

    /** A failure does no harm, because the coordinator also drops empty groups periodically. */
    private void dropIfEmpty(String group) {
        CompletableFuture<Coordinator> started = byShard.get(groups.shardOf(group));
        if (started != null) {
            var _ = started.thenComposeAsync(
                    coordinator -> coordinator.serve(it -> it.service()
                            .deleteGroups(
                                    MemberAdoption.context(ApiKeys.DELETE_GROUPS),
                                    List.of(group),
                                    BufferSupplier.NO_CACHING)),
                    maintenance);
        }
    }

    private static NotCoordinatorException notCoordinator() {
        return new NotCoordinatorException(
                "this node does not coordinate the group at the moment; find its coordinator");
    }

    private boolean isCurrent(Coordinator coordinator) {
        return coordinator.failure().isEmpty() && groups.isCurrent(coordinator.epoch());
    }

    private CompletableFuture<Coordinator> start(int shard) {
        return CompletableFuture.completedFuture(shard)
                .thenComposeAsync(groups::elect, maintenance)
                .thenComposeAsync(
                        epoch -> {
                            topics.update(groups.topics(), services());
                            Coordinator coordinator = new Coordinator(epoch, config(), groups, writer);
                            running.put(shard, coordinator);
                            fencePredecessors(coordinator);
                            topics.introduce(coordinator.service());
                            LOG.log(Level.INFO, "Coordinating the Kafka groups of shard {0}", shard);
                            return coordinator
                                    .load()
                                    .thenCompose(loaded ->
                                            coordinator.serve(it -> new MemberAdoption(broker, it).adoptAll()))
                                    .thenRun(() -> groups.loaded(epoch))
                                    .thenApply(adopted -> coordinator);
                        },
                        maintenance);
    }

    /**
     * Keeps late commits from undoing a seek or a deletion, which no OffsetFetch precedes. The start does not wait for
     * this, or one unavailable shard would stop all groups.
     */
    private void fencePredecessors(Coordinator coordinator) {
        if (isCurrent(coordinator)) {
            var _ = groups.fence(coordinator.epoch()).exceptionally(failure -> {
                var _ = maintenance.schedule(
                        () -> fencePredecessors(coordinator), TICK.toMillis(), TimeUnit.MILLISECONDS);
                return null;
            });
        }
    }

    /** Tells the coordinators of changed topics without waiting for the next tick. */
    CompletableFuture<Void> refreshTopics() {
        return CompletableFuture.runAsync(() -> topics.update(groups.topics(), services()), maintenance);
    }

    private List<GroupCoordinator> services() {
        return running.values().stream().map(Coordinator::service).toList();
    }

    private void tick() {
        try {
            IntStream.range(0, shards).forEach(this::maintain);
            groups.members().expire();
            groups.members().takeOverdue(OVERDUE_INTERVAL).forEach(this::removeIfGone);
            if (!running.isEmpty()) {
                topics.update(groups.topics(), services());
            }
        } catch (RuntimeException e) {
            // An exception would cancel the schedule.
            LOG.log(Level.ERROR, "The maintenance of Kafka groups failed, and is tried again", e);
        }
    }

    /** After a failure, the members become overdue again. */
    private void removeIfGone(String group, List<String> ids) {
        CompletableFuture<Set<String>> found = groups.leads(groups.shardOf(group))
                ? of(group)
                        .thenCompose(coordinator ->
                                coordinator.serve(it -> new MemberAdoption(broker, it).findGone(group, ids)))
                : CompletableFuture.completedFuture(Set.copyOf(ids));
        var _ = found.thenAccept(gone -> gone.forEach(id -> groups.members().leave(group, id, "")));
    }

    private void maintain(int shard) {
        Coordinator coordinator = running.get(shard);
        CompletableFuture<Coordinator> started = byShard.get(shard);
        if (coordinator != null && !isCurrent(coordinator)) {
            LOG.log(
                    Level.INFO,
                    "No longer coordinating the Kafka groups of shard {0}: {1}",
                    shard,
                    coordinator.failure().map(Throwable::getMessage).orElse("another node has taken over"));
            stop(shard);
        } else if (started != null && started.isCompletedExceptionally()) {
            var _ = started.whenComplete((none, failure) -> LOG.log(
                    Level.DEBUG,
                    "The Kafka groups of shard {0} have no coordinator: {1}",
                    shard,
                    Failures.cause(failure)));
            stop(shard);
        } else if (groups.leads(shard) && groups.hasRecords(shard)) {
            var _ = ofShard(shard);
        }
    }

    private void stop(int shard) {
        Coordinator coordinator = running.remove(shard);
        if (coordinator != null) {
            coordinator.close();
        }
        groups.unload(shard);
        byShard.remove(shard);
    }

    @Override
    public void close() {
        if (maintenance.isShutdown()) {
            return;
        }
        maintenance.execute(() -> {
            // From here on no coordinator can start.
            maintenance.shutdownNow();
            var _ = Thread.interrupted();
            IntStream.range(0, shards).forEach(this::stop);
            writer.shutdown();
        });
        try {
            if (!maintenance.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(Level.WARNING, "The Kafka group coordinators did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
