package io.mq.core.simulation;

import io.mq.core.broker.group.IdleGroup;
import io.mq.core.broker.group.PruneRequest;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription;
import io.mq.core.simulation.model.ModelGroup;
import io.mq.core.simulation.model.ModelTopic;
import io.mq.core.simulation.model.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Groups whose consumers come and go, and the operator who prunes them. */
final class PassingGroups {
    private static final int GROUPS_MAX = 3;

    private final World world;
    private final Scenario scenario;
    private final Administrator administrator;
    private final Map<String, Use> lastUses = new TreeMap<>();

    /** @param nanos a lower bound of the start of the idle time */
    private record Use(ModelTopic topic, int ruleChanges, long nanos) {}

    PassingGroups(World world, Administrator administrator) {
        this.world = world;
        this.scenario = world.scenario;
        this.administrator = administrator;
    }

    /** Commits for a group without settings, which creates it or restarts its idle time. */
    void use(ModelTopic topic) {
        checkExpiry();
        String name = "idle-" + topic + "-" + scenario.random.nextInt(GROUPS_MAX);
        Use use = new Use(topic, topic.ruleChanges(), world.scheduler.nanos());
        Reply<?> reply = world.call(
                "commit for " + name,
                broker -> broker.groups()
                        .commit(
                                name,
                                topic.name(),
                                0,
                                broker.topics()
                                        .describe(topic.name())
                                        .partitions()
                                        .get(0)
                                        .start(),
                                ""));
        if (reply.isOk()) {
            lastUses.put(name, use);
        }
    }

    private boolean mayBeDeleted(String name, Duration idle, boolean isForced) {
        Use use = lastUses.get(name);
        boolean holdsMessages = use.topic.rules().deleteSettled() && use.topic.ruleChanges() == use.ruleChanges;
        return !world.topics.contains(use.topic)
                || (world.scheduler.nanos() - use.nanos >= idle.toNanos() && (isForced || !holdsMessages));
    }

    private void checkExpiry() {
        world.machine
                .ask(broker -> Set.copyOf(broker.groups().names()))
                .toOptional()
                .ifPresent(names -> {
                    lastUses.keySet()
                            .forEach(name -> Violation.require(
                                    names.contains(name) || mayBeDeleted(name, Scenario.GROUP_EXPIRATION, false),
                                    "a group is deleted without a rule",
                                    name));
                    lastUses.keySet().retainAll(names);
                    world.groups()
                            .forEach(group -> Violation.require(
                                    names.contains(group.name()), "a group with settings is deleted", group));
                });
    }

    void prune() {
        boolean isForced = scenario.chance(30);
        List<String> names = new ArrayList<>(lastUses.keySet());
        if (!isForced) {
            world.groups().forEach(group -> names.add(group.name()));
        }
        var request =
                new PruneRequest(names, Duration.ofSeconds(scenario.oneOf(0, 1, 60)), isForced, scenario.chance(40));
        var reply = world.call("prune " + request, broker -> broker.idleGroups().prune(request));
        for (IdleGroup found : reply.toOptional().orElse(List.of())) {
            String name = found.group();
            if (!found.isKept()) {
                Violation.require(
                        lastUses.containsKey(name) && mayBeDeleted(name, request.idle(), isForced),
                        "a group is pruned without a rule",
                        found);
                if (!request.isDryRun()) {
                    lastUses.remove(name);
                    Violation.require(
                            !world.machine
                                    .ask(broker -> broker.groups().names().contains(name))
                                    .toOptional()
                                    .orElse(false),
                            "a pruned group stays",
                            found);
                }
            }
        }
        if (!reply.isOk() && !request.isDryRun()) {
            lastUses.keySet().removeIf(name -> mayBeDeleted(name, request.idle(), isForced));
        }
        checkExpiry();
    }

    void awaitExpiry() {
        world.awaitNone("an idle group does not expire", () -> {
            checkExpiry();
            return lastUses.keySet().stream()
                    .filter(name -> !lastUses.get(name).topic.rules().deleteSettled())
                    .toList();
        });
    }

    /** Deletes a group's only topic, and waits for the two sweeps that remove its record. Few runs last that long. */
    void abandonGroup(LogReaders readers) {
        administrator.createTopic();
        ModelTopic topic = world.anyTopic();
        readers.consume(new ModelGroup("abandoned", topic, new ModelGroup.Options(false, false, 1, false)), 1, 100);
        administrator.deleteTopic(topic.name());
        world.sleep(125_000);
    }

    /** Runs operations while a Kafka member that never commits has the topic's partitions, and so holds its messages. */
    void withKafkaMember(ModelTopic topic, Runnable operations) {
        // Only the Kafka listener could bring the member back after a restart.
        world.machine.cutPowerAfter(-1);
        ModelGroup group = new ModelGroup("k" + world.nextId(), topic, new ModelGroup.Options(false, false, 1, false));
        Reply<?> joined = world.call("a Kafka member joins " + group, broker -> {
            var kafka = broker.groups().kafka();
            var identity = new KafkaMembers.Identity(
                    "", "test", new MemberDescription.Origin("", "", ""), world.clock.instant());
            kafka.admit(group.name(), "member", identity, 0, Duration.ofHours(1));
            kafka.members()
                    .assign(
                            group.name(),
                            "member",
                            Map.of(
                                    topic.name(),
                                    IntStream.range(0, topic.partitions())
                                            .boxed()
                                            .toList()));
            return kafka.retention()
                    .retain(
                            group.name(),
                            List.of(broker.topics().describe(topic.name()).topic()));
        });
        if (joined.isOk()) {
            world.applyRules();
            topic.groups().add(group);
            operations.run();
            world.sleep(1_200);
            world.checkDeletions();
        }
        world.machine.ask(broker -> {
            broker.groups().kafka().members().leave(group.name(), "member", "");
            return null;
        });
        administrator.deleteGroup(group);
    }

    /** Forgets the groups, which the operator deletes after a restore or recovery. */
    void restart() {
        lastUses.clear();
    }
}
