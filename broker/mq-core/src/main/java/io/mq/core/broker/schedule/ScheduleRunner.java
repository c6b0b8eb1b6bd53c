package io.mq.core.broker.schedule;

import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.schedule.OccurrenceWriter.Outbox;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.schedule.TriggerSchedulesCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand.Trigger;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.message.PartitionId;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.message.schedule.ScheduleOwner;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.schedule.ScheduleProgress;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.schedule.StoredSchedule;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * Publishes the occurrences of all schedules while this node leads the catalog shard. An occurrence is first triggered
 * in the catalog, and then appended in its partition's shard. Both commands are conditional, so a repeat by this or
 * another node does nothing. A schedule is triggered again only after its last occurrence has been appended.
 *
 * <p>All work runs on one thread. Any thread may read the problems and statistics.
 */
final class ScheduleRunner {

    private static final Logger LOG = System.getLogger(ScheduleRunner.class.getName());

    private static final Duration TICK = Duration.ofMillis(250);

    /** How soon an altered topic or an expired token is reported while nothing is due. */
    private static final long IDLE_MILLIS = 10_000;

    private static final long RETRY_MILLIS = 1_000;

    /** Keeps elections and short bursts over a quota out of the health check. */
    private static final Duration PROBLEM_WAIT = Duration.ofSeconds(5);

    /** With the longest names, this many fit into a command whatever the message size limit is. */
    private static final int COMMAND_TRIGGERS_MAX = 200;

    /** Bounds the journal's memory to 3 MB. */
    private static final int PASS_TRIGGERS_MAX = 10_000;

    private final Shards shards;
    private final ScheduleState state;
    private final Appender appender;
    private final Templates templates;
    private final OccurrenceWriter writer;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;
    private final BackgroundTask task;
    private final Lane triggering = new Lane();

    /** One for each shard, so that a shard without a leader delays only its own partitions. */
    private final List<Lane> appending;

    private final LongAdder misses = new LongAdder();
    private final Map<ScheduleKey, SchedulePlan> plans = new HashMap<>();
    private volatile OwnerAccess owners;
    private volatile Report report = Report.NONE;
    private long seenRevision;
    private int seenPolicyRevision;
    private long lastTickAt;
    private long nextPassAt;

    private record Problem(long revision, String text) {}

    private record Report(int total, int paused, Map<ScheduleKey, Problem> problems) {
        static final Report NONE = new Report(0, 0, Map.of());
    }

    private record Use(ScheduleOwner owner, String topic) {}

    /** @param clock must not run ahead */
    ScheduleRunner(
            Shards shards,
            Appender appender,
            Templates templates,
            InstantSource clock,
            ScheduledExecutorService thread) {
        this.shards = shards;
        this.state = shards.catalog().state().schedules();
        this.appender = appender;
        this.templates = templates;
        this.writer = new OccurrenceWriter(shards, appender, templates, clock);
        this.clock = clock;
        this.thread = thread;
        this.task = shards.tasks().add("a schedule cannot publish");
        this.appending = shards.all().stream().map(shard -> new Lane()).toList();
    }

    synchronized void start(OwnerAccess access) {
        boolean isStarted = owners != null;
        owners = access;
        if (!isStarted) {
            shards.tasks().repeat(thread, "publishing of schedules", TICK, this::tick);
        }
    }

    Optional<String> problemOf(StoredSchedule stored) {
        return Optional.ofNullable(report.problems.get(stored.key()))
                .filter(problem -> problem.revision == stored.progress().revision())
                .map(Problem::text);
    }

    ScheduleStatistics statistics() {
        Report last = report;
        int failing = last.problems.size();
        return new ScheduleStatistics(
                last.total - last.paused - failing,
                last.paused,
                failing,
                writer.published(),
                misses.sum(),
                writer.latenessMillis());
    }

    private void tick() {
        long now = clock.millis();
        boolean isLeading = shards.catalog().leadership().isLeading();
        if (!isLeading || now < lastTickAt - RETRY_MILLIS) {
            plans.clear();
            nextPassAt = 0;
        }
        lastTickAt = now;
        if (!isLeading) {
            report = Report.NONE;
            task.endRun();
            return;
        }
        long revision = state.revision();
        int policyRevision = shards.catalog().state().access().policy().revision();
        if (now >= nextPassAt || revision != seenRevision || policyRevision != seenPolicyRevision) {
            seenRevision = revision;
            seenPolicyRevision = policyRevision;
            nextPassAt = 0;
            nextPassAt = new Pass(now).run();
        }
    }

    /** A destination with at most one group of commands in flight. */
    private final class Lane {
        private boolean isBusy;

        /** Why the last group failed, or null. */
        private String failure;

        void await(CompletableFuture<?> commands) {
            isBusy = true;
            var _ = commands.whenCompleteAsync((done, thrown) -> finish(thrown), thread);
        }

        private void finish(Throwable thrown) {
            isBusy = false;
            failure = thrown == null ? null : Failures.cause(thrown).getMessage();
            nextPassAt = 0;
            // Only ticks trigger. Otherwise schedules with scattered due times would keep the thread busy.
            if (thrown == null && shards.catalog().leadership().isLeading()) {
                new Pass(clock.millis()).appendPending();
            }
        }

        String delay() {
            return failure != null ? failure : "its last write has not finished; check the disk and the other nodes";
        }
    }

    /** One look at all schedules. */
    private final class Pass {
        private final long now;
        private final Map<PartitionId, Outbox> outboxes = new LinkedHashMap<>();
        private final Map<Use, OwnerAccess.Grant> grants = new HashMap<>();
        private final Map<Use, BrokerException> refusals = new HashMap<>();
        private final Map<OwnerAccess.Grant, BrokerException> overQuota = new HashMap<>();
        private final Map<ScheduleKey, Problem> problems = new HashMap<>();
        private final List<Trigger> triggers = new ArrayList<>();
        private final List<String> missed = new ArrayList<>();
        private long sequenceAfter;
        private long wakeAt;
        private int paused;

        Pass(long now) {
            this.now = now;
            this.wakeAt = now + IDLE_MILLIS;
        }

        /** Returns when the next pass is needed, unless something changes. */
        long run() {
            List<StoredSchedule> all = state.all();
            forEach(all, this::visit);
            submitTriggers();
            submitAppends();
            if (plans.size() > all.size() - paused) {
                plans.keySet().removeIf(key -> state.find(key).isEmpty());
            }
            if (!missed.isEmpty()) {
                misses.add(missed.size());
                LOG.log(
                        Level.INFO,
                        "Missed occurrences are left out for {0} schedule(s), such as {1}",
                        missed.size(),
                        missed.get(0));
            }
            report = new Report(all.size(), paused, problems);
            task.endRun();
            return wakeAt;
        }

        void appendPending() {
            forEach(state.all(), this::tryAddToOutbox);
            submitAppends();
        }

        private void forEach(List<StoredSchedule> all, BiConsumer<Topic, StoredSchedule> action) {
            // A topic is looked up once, so that an outbox gets either all of its occurrences or none.
            Map<Integer, Optional<Topic>> topics = new HashMap<>();
            for (StoredSchedule stored : all) {
                topics.computeIfAbsent(stored.key().topicId(), shards.state()::topic)
                        .ifPresent(topic -> action.accept(topic, stored));
            }
        }

        private void visit(Topic topic, StoredSchedule stored) {
            boolean isPending = tryAddToOutbox(topic, stored);
            if (stored.progress().isPaused()) {
                paused++;
                plans.remove(stored.key());
            } else if (isPending) {
                ScheduleProgress.Occurrence last = stored.progress().last().orElseThrow();
                waitFor(appending.get(topic.shardOf(last.partition())), topic, stored, last.dueAt());
            } else {
                try {
                    triggerIfDue(topic, stored);
                } catch (BrokerException e) {
                    fail(topic, stored, e.getMessage());
                } catch (RuntimeException e) {
                    // The other schedules must not wait for this one.
                    fail(topic, stored, "it cannot be evaluated (" + e + "); declare the schedule again");
                }
            }
        }

        private boolean tryAddToOutbox(Topic topic, StoredSchedule stored) {
            ScheduleProgress.Occurrence last = stored.progress().last().orElse(null);
            // A recovery can take partitions away.
            if (last == null || last.partition() >= topic.partitions()) {
                return false;
            }
            Outbox outbox = outboxOf(topic, last.partition());
            if (last.sequence() <= outbox.appended()) {
                return false;
            }
            outbox.pending().put(last.sequence(), stored);
            return true;
        }

        private Outbox outboxOf(Topic topic, int partition) {
            return outboxes.computeIfAbsent(
                    topic.partition(partition),
                    id -> new Outbox(
                            topic,
                            partition,
                            shards.of(topic, partition).state().occurrences().lastSequence(id),
                            new TreeMap<>()));
        }

        private void triggerIfDue(Topic topic, StoredSchedule stored) {
            OwnerAccess.Grant grant = authorize(new Use(stored.declared().owner(), topic.name()));
            SchedulePlan plan = planOf(topic, stored);
            if (plan.dueAt() <= now) {
                if (!isWritable(topic, stored, plan)) {
                    return;
                }
                if (plan.skipMissed(now)) {
                    missed.add(nameOf(topic, stored));
                }
            }
            if (plan.dueAt() <= now) {
                charge(grant, plan);
                sequenceAfter = Math.max(
                        sequenceAfter, outboxOf(topic, plan.partition()).appended());
                triggers.add(new Trigger(stored.key(), stored.progress().revision(), plan.dueAt(), plan.partition()));
            } else if (plan.isAheadOfClock(now)) {
                fail(
                        topic,
                        stored,
                        "the clock has gone back, and no due time is published twice; correct the clock, wait until %s, or delete the schedule and declare it again"
                                .formatted(Instant.ofEpochMilli(plan.dueAt())));
            }
            wakeAt = Math.min(wakeAt, plan.dueAt());
        }

        /** A triggered occurrence is published however late, so none is triggered that would have to wait. */
        private boolean isWritable(Topic topic, StoredSchedule stored, SchedulePlan plan) {
            appender.requireAvailable(Optional.empty());
            int shard = topic.shardOf(plan.partition());
            if (shard != 0 && !shards.availability().isAvailable(shard)) {
                fail(topic, stored, "shard " + shard + " is not available; start the nodes that are down");
                return false;
            }
            if (triggering.isBusy || triggering.failure != null) {
                waitFor(triggering, topic, stored, plan.dueAt());
            }
            return !triggering.isBusy && triggers.size() < PASS_TRIGGERS_MAX;
        }

        private OwnerAccess.Grant authorize(Use use) {
            if (refusals.containsKey(use)) {
                throw refusals.get(use);
            }
            try {
                return grants.computeIfAbsent(use, key -> owners.authorize(key.owner, key.topic));
            } catch (BrokerException e) {
                refusals.put(use, e);
                throw e;
            }
        }

        private void charge(OwnerAccess.Grant grant, SchedulePlan plan) {
            if (overQuota.containsKey(grant)) {
                throw overQuota.get(grant);
            }
            try {
                grant.charge(plan.messageBytes());
            } catch (BrokerException e) {
                overQuota.put(grant, e);
                throw e;
            }
        }

        private SchedulePlan planOf(Topic topic, StoredSchedule stored) {
            SchedulePlan plan = plans.get(stored.key());
            if (plan == null || !plan.isFor(topic, stored.declared())) {
                plan = new SchedulePlan(topic, stored.declared(), templates, now);
                plans.put(stored.key(), plan);
            }
            plan.follow(stored.progress(), now);
            return plan;
        }

        private void waitFor(Lane lane, Topic topic, StoredSchedule stored, long dueAt) {
            wakeAt = Math.min(wakeAt, now + RETRY_MILLIS);
            if ((lane.isBusy || lane.failure != null) && now - dueAt > PROBLEM_WAIT.toMillis()) {
                fail(topic, stored, lane.delay());
            }
        }

        private void fail(Topic topic, StoredSchedule stored, String cause) {
            wakeAt = Math.min(wakeAt, now + RETRY_MILLIS);
            problems.put(stored.key(), new Problem(stored.progress().revision(), cause));
            task.skipped(nameOf(topic, stored), stored.progress().revision(), PROBLEM_WAIT, cause);
        }

        private void submitTriggers() {
            List<CompletableFuture<?>> results = new ArrayList<>();
            for (int from = 0; from < triggers.size(); from += COMMAND_TRIGGERS_MAX) {
                List<Trigger> some = triggers.subList(from, Math.min(triggers.size(), from + COMMAND_TRIGGERS_MAX));
                results.add(shards.catalog().journal().submit(new TriggerSchedulesCommand(sequenceAfter, some)));
            }
            if (!results.isEmpty()) {
                triggering.await(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
            }
        }

        private void submitAppends() {
            Map<Integer, List<Outbox>> byShard = new TreeMap<>();
            for (Outbox outbox : outboxes.values()) {
                int shard = outbox.topic().shardOf(outbox.partition());
                if (!outbox.pending().isEmpty() && !appending.get(shard).isBusy) {
                    byShard.computeIfAbsent(shard, any -> new ArrayList<>()).add(outbox);
                }
            }
            byShard.forEach((shard, ofShard) -> appending.get(shard).await(writer.write(ofShard)));
        }
    }

    private static String nameOf(Topic topic, StoredSchedule stored) {
        return "'" + stored.key().name() + "' of topic '" + topic.name() + "'";
    }
}
