package io.mq.core.broker.shard;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekCommand.Target;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.AppendCommand.Appended;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.Journal;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a seeded random mix of all shard operations, and keeps a model of the expected state. After a crash, the shard's
 * state must reflect all acknowledged commands, optionally followed by a prefix of the commands that were in flight.
 */
final class Workload {

    /** The id of the only idempotent producer. */
    private static final long PRODUCER = 7;

    private final Random random;

    /** The maximum number of commands that are submitted together and can share a group commit. */
    private static final int BURST_MAX = 8;

    /**
     * The states that the shard may be in, oldest first: the state after the last acknowledged command, and then the
     * state after each in-flight command.
     */
    private final Deque<Model> expected = new ConcurrentLinkedDeque<>(List.of(new Model()));

    /** The commands that will be submitted together. */
    private final List<Command<?>> burst = new ArrayList<>();

    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();

    private int records;
    private int transactions;

    /** The append that the producer retries until it gets a response, or null if there is none. */
    private Supplier<AppendCommand> unanswered;

    private long unansweredOffset;

    Workload(long seed) {
        random = new Random(seed);
    }

    /** The expected state. An instance does not change once other threads can see it. */
    private static final class Model {
        private final Map<String, Topic> topics = new TreeMap<>();
        private final Map<PartitionId, List<String>> payloads = new HashMap<>();
        private final Map<PartitionId, Long> starts = new HashMap<>();
        private final Map<String, Map<PartitionId, Long>> committed = new TreeMap<>();
        private final Map<PartitionId, Integer> nextSequences = new HashMap<>();
        private int epoch;

        /** The partitions to which each prepared transaction appends its id. */
        private final TreeMap<String, List<PartitionId>> prepared = new TreeMap<>();

        void commit(String id, List<PartitionId> partitions) {
            partitions.forEach(partition ->
                    payloads.computeIfAbsent(partition, p -> new ArrayList<>()).add(id));
        }

        Model copy() {
            Model copy = new Model();
            copy.topics.putAll(topics);
            payloads.forEach((partition, list) -> copy.payloads.put(partition, new ArrayList<>(list)));
            copy.starts.putAll(starts);
            committed.forEach((group, offsets) -> copy.committed.put(group, new HashMap<>(offsets)));
            copy.nextSequences.putAll(nextSequences);
            copy.epoch = epoch;
            copy.prepared.putAll(prepared);
            return copy;
        }

        boolean matches(ShardDataFixture found) {
            return topics.keySet().equals(names(found))
                    && topics.values().stream().allMatch(topic -> matches(found, topic))
                    && prepared.keySet()
                            .equals(found.data().state().transactions().all().stream()
                                    .map(TransactionRow::id)
                                    .collect(Collectors.toSet()))
                    && committed.equals(committedIn(found))
                    && epoch
                            == found.data()
                                    .state()
                                    .producers()
                                    .find(PRODUCER)
                                    .map(ProducerState::epoch)
                                    .orElse(0)
                    && topics.values().stream()
                            .allMatch(topic -> nextSequences(topic).equals(sequencesIn(found, topic)));
        }

        private Map<Integer, Integer> nextSequences(Topic topic) {
            Map<Integer, Integer> next = new HashMap<>();
            nextSequences.forEach((partition, sequence) -> {
                if (partition.topicId() == topic.id()) {
                    next.put(partition.partition(), sequence);
                }
            });
            return next;
        }

        private static Map<Integer, Integer> sequencesIn(ShardDataFixture found, Topic topic) {
            return found.data().state().producers().nextSequences(PRODUCER, topic.id());
        }

        private static Set<String> names(ShardDataFixture found) {
            Set<String> names = new TreeSet<>();
            found.data().state().catalog().topics().forEach(topic -> names.add(topic.name()));
            return names;
        }

        private boolean matches(ShardDataFixture found, Topic topic) {
            if (!found.topic(topic.name()).equals(Optional.of(topic))) {
                return false;
            }
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionId partition = topic.partition(i);
                List<String> all = payloads.getOrDefault(partition, List.of());
                long start = starts.getOrDefault(partition, 0L);
                SegmentLog log = found.log(partition);
                boolean isEqual = log.start() == start
                        && log.end() == all.size()
                        && ShardDataFixture.payloads(log).equals(all.subList((int) start, all.size()));
                if (!isEqual) {
                    return false;
                }
            }
            return true;
        }

        private static Map<String, Map<PartitionId, Long>> committedIn(ShardDataFixture found) {
            Map<String, Map<PartitionId, Long>> committed = new TreeMap<>();
            for (String group : found.data().state().offsets().groups()) {
                for (GroupOffset offset : found.data().state().offsets().of(group)) {
                    committed.computeIfAbsent(group, g -> new HashMap<>()).put(offset.partition(), offset.offset());
                }
            }
            return committed;
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder();
            topics.values()
                    .forEach(topic -> text.append(topic.name())
                            .append('x')
                            .append(topic.partitions())
                            .append(' '));
            payloads.forEach(
                    (p, list) -> text.append("%s: %d..%d ".formatted(p, starts.getOrDefault(p, 0L), list.size())));
            return text.append(committed).toString();
        }
    }

    /** Runs until the given number of records is acknowledged. */
    void run(ShardDataFixture fixture, int recordCount) throws Exception {
        while (records < recordCount) {
            int steps = random.nextInt(4) == 0 ? 1 + random.nextInt(BURST_MAX) : 1;
            for (int i = 0; i < steps; i++) {
                step(fixture);
            }
            submitAndAwait(fixture);
        }
    }

    private void submitAndAwait(ShardDataFixture fixture) throws Exception {
        submitBurst(fixture);
        for (CompletableFuture<?> each : inFlight) {
            each.get();
        }
        inFlight.clear();
    }

    /** Waits for all in-flight commands, and returns the reasons of those that failed, in order. */
    List<Reason> failures() {
        List<Reason> reasons = new ArrayList<>();
        for (CompletableFuture<?> each : inFlight) {
            try {
                each.join();
            } catch (CompletionException e) {
                reasons.add(((BrokerException) e.getCause()).reason());
            }
        }
        inFlight.clear();
        return reasons;
    }

    private void step(ShardDataFixture fixture) throws Exception {
        Model next = expected.getLast().copy();
        int dice = random.nextInt(1000);
        if (next.topics.size() < 2 || (dice < 4 && next.topics.size() < 5)) {
            createTopic(next);
        } else if (dice < 6) {
            deleteTopic(next);
        } else if (dice < 10) {
            alterTopic(next);
        } else if (dice < 16) {
            submitBurst(fixture);
            fixture.data().checkpoint();
        } else if (dice < 26) {
            advanceStart(fixture, next);
        } else if (dice < 30) {
            String group = "g" + random.nextInt(3);
            next.committed.remove(group);
            submit(next, new DeleteGroupCommand(group));
        } else if (dice < 34) {
            next.epoch++;
            submit(next, new OpenProducerCommand(PRODUCER, anyTopic(next).id(), ShardDataFixture.NOW));
        } else if (dice < 60) {
            seek(next);
        } else if (dice < 130) {
            transact(next);
        } else if (dice < 200) {
            commit(next);
        } else {
            append(next);
        }
    }

    private void createTopic(Model next) {
        String name = "t" + random.nextInt(8);
        int partitions = 1 + random.nextInt(3);
        if (next.topics.containsKey(name)) {
            return;
        }
        // The shard assigns topic ids in sequence, so the model can predict the next one.
        int id = topicIds++;
        Topic topic = new Topic(
                id, name, partitions, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW);
        next.topics.put(name, topic);
        submit(
                next,
                new CreateTopicCommand(
                        name, partitions, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW));
    }

    private int topicIds = 1;

    private Topic anyTopic(Model model) {
        List<Topic> topics = List.copyOf(model.topics.values());
        return topics.get(random.nextInt(topics.size()));
    }

    private PartitionId anyPartition(Model model) {
        Topic topic = anyTopic(model);
        return topic.partition(random.nextInt(topic.partitions()));
    }

    private void deleteTopic(Model next) {
        Topic topic = anyTopic(next);
        next.topics.remove(topic.name());
        next.payloads.keySet().removeIf(partition -> partition.topicId() == topic.id());
        next.starts.keySet().removeIf(partition -> partition.topicId() == topic.id());
        next.nextSequences.keySet().removeIf(partition -> partition.topicId() == topic.id());
        next.committed.values().forEach(offsets -> offsets.keySet().removeIf(p -> p.topicId() == topic.id()));
        next.committed.values().removeIf(Map::isEmpty);
        submit(next, new DeleteTopicCommand(topic.id()));
    }

    private void alterTopic(Model next) {
        Topic topic = anyTopic(next);
        Topic altered = topic.with(topic.partitions() + 1, topic.config());
        next.topics.put(topic.name(), altered);
        submit(next, new AlterTopicCommand(topic.id(), altered.partitions(), TopicConfig.DEFAULTS));
    }

    private void advanceStart(ShardDataFixture fixture, Model next) throws Exception {
        PartitionId partition = anyPartition(next);
        int end = next.payloads.getOrDefault(partition, List.of()).size();
        long start = random.nextInt(end + 1);
        next.starts.merge(partition, start, Math::max);
        submit(next, new AdvanceLogStartCommand(partition, start));
        submitAndAwait(fixture);
        fixture.log(partition).deleteObsolete();
    }

    private void commit(Model next) {
        PartitionId partition = anyPartition(next);
        String group = "g" + random.nextInt(3);
        long offset =
                random.nextInt(next.payloads.getOrDefault(partition, List.of()).size() + 1);
        next.committed.computeIfAbsent(group, g -> new HashMap<>()).merge(partition, offset, Math::max);
        submit(next, new CommitOffsetCommand(group, partition, offset, "note", ShardDataFixture.NOW));
    }

    /** Seeks in all partitions of a topic at once. */
    private void seek(Model next) {
        Topic topic = anyTopic(next);
        String group = "g" + random.nextInt(3);
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            PartitionId partition = topic.partition(i);
            long offset = random.nextInt(
                    next.payloads.getOrDefault(partition, List.of()).size() + 1);
            targets.add(new Target(partition, offset));
            next.committed.computeIfAbsent(group, g -> new HashMap<>()).put(partition, offset);
        }
        submit(next, new SeekCommand(group, ShardDataFixture.NOW, targets));
    }

    private void transact(Model next) {
        long now = ShardDataFixture.NOW.toEpochMilli();
        if (!next.prepared.isEmpty() && random.nextInt(3) == 0) {
            Map.Entry<String, List<PartitionId>> decided = next.prepared.pollFirstEntry();
            boolean isCommit = random.nextBoolean();
            next.commit(decided.getKey(), isCommit ? decided.getValue() : List.of());
            submit(next, new DecideCommand(decided.getKey(), isCommit, false, now));
            return;
        }
        TransactionHeader header = header(++transactions);
        PartitionId[] partitions = {anyPartition(next), anyPartition(next)};
        if (random.nextBoolean()) {
            next.prepared.put(header.id(), List.of(partitions));
            submit(next, new PrepareCommand(header, now, publishing(header.id(), partitions)));
        } else {
            next.commit(header.id(), List.of(partitions));
            submit(next, new TransactCommand(header, now, publishing(header.id(), partitions)));
        }
    }

    private void append(Model next) {
        PartitionId partition = anyPartition(next);
        int size = random.nextInt(20) == 0 ? random.nextInt(6000) : random.nextInt(200);
        String payload = "record " + records++ + " " + "x".repeat(size);
        next.payloads.computeIfAbsent(partition, p -> new ArrayList<>()).add(payload);
        AppendCommand append = ShardDataFixture.append(partition, payload);
        if (next.epoch > 0 && random.nextInt(3) == 0) {
            int sequence = next.nextSequences.getOrDefault(partition, 0);
            append.batch().stampProducer(PRODUCER, next.epoch, sequence);
            next.nextSequences.put(partition, sequence + 1);
        }
        submit(next, append);
    }

    /**
     * Publishes a batch from the idempotent producer, and makes the publish fail with {@code OUTCOME_UNKNOWN}.
     *
     * @param silence makes the outcome of the journal's next command unknown
     */
    void publishUnanswered(ShardDataFixture fixture, Runnable silence) throws Exception {
        if (expected.getLast().epoch == 0) {
            Model opened = expected.getLast().copy();
            opened.epoch++;
            submit(opened, new OpenProducerCommand(PRODUCER, anyTopic(opened).id(), ShardDataFixture.NOW));
            submitAndAwait(fixture);
        }
        Model next = expected.getLast().copy();
        PartitionId partition = anyPartition(next);
        String payload = "record " + records++ + " in doubt";
        List<String> payloads = next.payloads.computeIfAbsent(partition, p -> new ArrayList<>());
        unansweredOffset = payloads.size();
        payloads.add(payload);
        int sequence = next.nextSequences.getOrDefault(partition, 0);
        next.nextSequences.put(partition, sequence + 1);
        expected.addLast(next);
        unanswered = () -> {
            AppendCommand append = ShardDataFixture.append(partition, payload);
            append.batch().stampProducer(PRODUCER, next.epoch, sequence);
            return append;
        };
        silence.run();
        inFlight.add(fixture.data().journal().submit(unanswered.get()));
        assertThat(failures()).containsExactly(Reason.OUTCOME_UNKNOWN);
    }

    /**
     * Retries the unacknowledged batch. After the response, sends the batch once more as a duplicate.
     *
     * @return whether the original attempt had stored the batch
     */
    boolean retry(ShardDataFixture fixture) {
        Journal journal = fixture.data().journal();
        Appended first = journal.submit(unanswered.get()).join();
        expected.removeFirst();
        assertThat(first.baseOffset()).isEqualTo(unansweredOffset);
        assertThat(journal.submit(unanswered.get()).join()).isEqualTo(new Appended(unansweredOffset, true));
        return first.isDuplicate();
    }

    private void submit(Model next, Command<?> command) {
        expected.addLast(next);
        burst.add(command);
    }

    /**
     * Submits the collected commands while the journal is paused. The pause makes the journal batch the commands in the
     * same way in every run, regardless of thread timing.
     */
    private void submitBurst(ShardDataFixture fixture) {
        Journal journal = fixture.data().journal();
        CompletableFuture<Void> isComplete = new CompletableFuture<>();
        var _ = journal.view(position -> isComplete.join());
        for (Command<?> command : burst) {
            inFlight.add(journal.submit(command).thenRun(expected::removeFirst));
        }
        burst.clear();
        isComplete.complete(null);
    }

    /** Checks the shard's state against the acknowledged commands. */
    void verify(ShardDataFixture found, Supplier<String> when) {
        List<Model> possible = List.copyOf(expected);
        if (possible.stream().noneMatch(model -> model.matches(found))) {
            throw new AssertionError("%s: expected one of %s; offsets found %s"
                    .formatted(when.get(), possible, Model.committedIn(found)));
        }
    }

    /** Recovers from the given disk and checkpoint, and checks the state against the acknowledged commands. */
    void verify(SimulatedDisk found, StateImage checkpoint, Supplier<String> when) {
        verify(found, new InMemoryCheckpointStore(checkpoint), when);
    }

    void verify(SimulatedDisk found, InMemoryCheckpointStore store, Supplier<String> when) {
        try (ShardDataFixture recovered = ShardDataFixture.open(found, store)) {
            verify(recovered, when);
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(when.get() + ": " + e, e);
        }
    }
}
