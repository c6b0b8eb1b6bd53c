package io.mq.core.simulation;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.queue.admin.Explanation;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.simulation.QueueWorkers.Lease;
import io.mq.core.simulation.model.ModelGroup;
import io.mq.core.simulation.model.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A worker whose job outlasts a short lease, while either the worker or the node is away. */
record LongJobs(World world, QueueWorkers workers, Runnable reconnect) {
    private static final int AWAY_MILLIS = 2_300;

    void run(ModelGroup group) {
        int limitMillis = world.scenario.oneOf(0, 1_000, 4_000);
        setTimeLimit(group, limitMillis);
        List<Lease> job = workers.receive(group, 1);
        long deadlineMax = limitMillis == 0 ? Long.MAX_VALUE : world.clock.stamp() + limitMillis;
        setTimeLimit(group, 0);
        Optional<Explanation> before =
                job.stream().findAny().flatMap(this::explain).filter(LongJobs::isLeased);
        if (before.isEmpty()) {
            return;
        }
        boolean isNodeAway = world.scenario.chance(50)
                && world.machine.isRunning()
                && before.get().until().orElseThrow().toEpochMilli() > world.clock.millis() + 1_500;
        if (isNodeAway) {
            world.machine.stop();
        }
        world.sleep(AWAY_MILLIS);
        reconnect.run();
        world.sleep(200);
        if (isNodeAway && limitMillis == 0) {
            explain(job.get(0))
                    .ifPresent(now -> Violation.require(
                            now.attempts() <= before.get().attempts(),
                            "a restart has ended a lease",
                            List.of(job, before.get(), now)));
        }
        workers.settle(job, Action.RENEW);
        explain(job.get(0)).filter(LongJobs::isLeased).ifPresent(now -> {
            Violation.require(now.attempts() == before.get().attempts(), "a revived lease has used an attempt", job);
            Violation.require(
                    now.until().orElseThrow().toEpochMilli() <= deadlineMax, "a lease passes its time limit", job);
        });
    }

    private static boolean isLeased(Explanation explanation) {
        return explanation.state() == DeliveryState.LEASED;
    }

    /** Returns empty once a recovery may have changed the queue's history. */
    private Optional<Explanation> explain(Lease lease) {
        if (world.hasDamage || world.hasLoss) {
            return Optional.empty();
        }
        ModelGroup group = lease.group();
        MessagePlace place =
                new MessagePlace(lease.message().partition(), lease.message().lastSeenOffset());
        return world.call(
                        "explain " + lease,
                        broker -> broker.queues()
                                .operations()
                                .explain(group.topic().name(), group.name(), place, List::of))
                .toOptional();
    }

    private void setTimeLimit(ModelGroup group, int millis) {
        GroupSettings.Change change =
                GroupSettings.Change.NONE.with(GroupSetting.TIME_LIMIT, Duration.ofMillis(millis));
        world.insist(
                "limit the attempts of %s to %d ms".formatted(group, millis),
                broker -> broker.groups().configurer().alter(group.name(), change));
    }
}
