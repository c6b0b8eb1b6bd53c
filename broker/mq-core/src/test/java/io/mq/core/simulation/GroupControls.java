package io.mq.core.simulation;

import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.simulation.model.ModelGroup;
import java.util.Optional;

/** The operator who pauses groups and limits their deliveries. */
record GroupControls(World world) {
    void change(ModelGroup group) {
        lift(group);
        if (world.scenario.chance(30)) {
            world.insist(
                    "pause " + group, broker -> broker.groups().configurer().pause(group.name(), Optional.empty()));
            group.limitLeases(0);
        } else if (group.isQueue() && world.scenario.chance(50)) {
            // Each of the two limits allows two messages at once.
            boolean isRate = world.scenario.chance(50);
            limit(group, isRate ? 10 : 0, isRate ? 0 : 2);
            group.limitLeases(2);
        }
    }

    void lift(ModelGroup group) {
        group.limitLeases(Integer.MAX_VALUE);
        world.insist("resume " + group, broker -> broker.groups().configurer().resume(group.name()));
        if (group.isQueue()) {
            limit(group, 0, 0);
        }
    }

    private void limit(ModelGroup group, double rate, int concurrency) {
        GroupSettings.Change change =
                new GroupChange().limits(rate, concurrency).build();
        world.insist(
                "limit %s to %s/s and %d".formatted(group, rate, concurrency),
                broker -> broker.groups().configurer().alter(group.name(), change));
    }

    /** A restored node may have earlier settings. */
    void restart() {
        world.groups().forEach(group -> group.limitLeases(Integer.MAX_VALUE));
    }
}
