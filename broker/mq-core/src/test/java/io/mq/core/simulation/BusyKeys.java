package io.mq.core.simulation;

import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.simulation.QueueWorkers.Lease;
import io.mq.core.simulation.model.ModelGroup;
import io.mq.core.simulation.model.ModelMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives a key more messages than a queue with little memory reads in order, so that later ones must pass it. */
record BusyKeys(World world, Publishers publishers, QueueWorkers workers) {
    private static final String HOT = "hot";
    private static final int BURST = 60;

    /** A longer run of the busy key would unblock so many messages that the queue reads on in order. */
    private static final int LEASES_MAX = 8;

    void burst(ModelGroup group) {
        if (world.scenario.hasLittleQueueMemory() && world.scenario.chance(40)) {
            publishers.publishKey(group.topic(), world.scenario.oneOf(HOT, HOT, "a"), BURST);
            workers.work(group);
        }
    }

    /** Checks that a second busy key and a single message pass a parked key. Call it after the faults have ended. */
    void checkPassing(ModelGroup group) {
        if (!world.scenario.hasLittleQueueMemory() || world.hasDamage || world.hasLoss) {
            return;
        }
        publishers.publishKey(group.topic(), HOT, BURST);
        work(group);
        List<ModelMessage> others = new ArrayList<>(publishers.publishKey(group.topic(), "k" + world.nextId(), 20));
        publishers.publishKey(group.topic(), HOT, 2);
        others.addAll(publishers.publishKey(group.topic(), "k" + world.nextId(), 1));
        world.awaitNone("a busy key blocks other keys", () -> {
            work(group);
            world.applyRules();
            return isMemoryShort(group)
                    ? List.of()
                    : others.stream().filter(group::isOwed).toList();
        });
    }

    private boolean isMemoryShort(ModelGroup group) {
        return world.ask(broker -> broker.queues().statistics(group.name())).stream()
                .flatMap(queue -> queue.pauses().stream())
                .anyMatch(pause -> pause.contains("mq.queues.state-bytes-max"));
    }

    private void work(ModelGroup group) {
        // A redrive resets the circuit breaker.
        workers.redrive(group);
        for (var leases = workers.receive(group, LEASES_MAX);
                !leases.isEmpty();
                leases = workers.receive(group, LEASES_MAX)) {
            leases.stream()
                    .filter(BusyKeys::isHot)
                    .findFirst()
                    .ifPresent(head -> workers.settle(List.of(head), Action.PARK));
            List<Lease> others = leases.stream().filter(lease -> !isHot(lease)).toList();
            if (!others.isEmpty()) {
                workers.settle(others, Action.ACK);
            }
        }
    }

    private static boolean isHot(Lease lease) {
        return lease.message().content().key().equals(Optional.of(HOT));
    }
}
