package io.mq.core.broker.transaction;

import io.mq.core.broker.encryption.BatchEncryptor;
import io.mq.core.broker.encryption.TextEncryptor;
import io.mq.core.broker.metadata.MetadataMemory;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.metrics.TrafficCounters;
import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.publish.BatchPublisher;
import io.mq.core.broker.publish.Deduplicator;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.Publisher;
import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.Limits;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.TransactionMemory;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.config.Configuration;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.journal.Journal;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.context.StateMemory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Three real shards behind a simulated network. Commands wait in the network until the test delivers them, in any
 * order. All callbacks run on the test's thread, so a seed determines the whole run.
 */
final class SimulatedShards implements AutoCloseable {

    static final InstantSource CLOCK = InstantSource.fixed(ShardDataFixture.NOW);

    static final int WAITING_BYTES_MAX = 256 << 10;

    private static final Limits LIMITS = Limits.from(Configuration.read(Set.of(), key -> Optional.empty()));

    final List<ShardDataFixture> shards =
            IntStream.range(0, 3).mapToObj(ShardDataFixture::ofShard).toList();

    private final List<Call<?>> network = new ArrayList<>();
    private final Random random;

    private record Call<R>(Node sender, Supplier<CompletableFuture<R>> request, CompletableFuture<R> response) {

        void deliver() {
            R result = request.get().join();
            if (sender.isAlive) {
                response.complete(result);
            }
        }

        void fail(Reason reason) {
            if (sender.isAlive) {
                response.completeExceptionally(BrokerException.of(reason, "simulated"));
            }
        }
    }

    /** A node that believes it leads every shard. After a crash it gets no responses, but its commands still arrive. */
    final class Node {
        final TransactionOperations transactions;
        boolean isAlive = true;

        private Node(boolean needsBarriers) {
            Shards all = new Shards(
                    IntStream.range(0, shards.size()).mapToObj(this::connect).toList(), needsBarriers);
            StateMemory memory = new StateMemory(all.state(), new MemoryAccount(Share.QUEUE_STATE, 1 << 20));
            Keyring keyring = new Keyring(List.of(), random);
            BatchEncryptor encryptor = new BatchEncryptor(keyring);
            Appender appender = new Appender(
                    all,
                    memory,
                    new Deduplicator(
                            all,
                            new MetadataMemory(
                                    all.all().stream().map(Shard::state).toList(),
                                    new MemoryAccount(Share.METADATA, 1 << 20)),
                            new MemoryAccount(Share.JOURNAL, 1 << 20),
                            CLOCK),
                    encryptor,
                    Durability.REPLICATED,
                    new DiskSpace(null, 0, () -> false),
                    new TrafficCounters(),
                    BrokerListener.NONE,
                    CLOCK,
                    () -> 0);
            TransactionPlanner planner = new TransactionPlanner(
                    all,
                    new Publisher(null, all, appender, LIMITS),
                    new BatchPublisher(all, appender, LIMITS, CLOCK),
                    appender,
                    new TextEncryptor(all, keyring, encryptor),
                    memory);
            transactions = new TransactionOperations(
                    all,
                    planner,
                    null,
                    new CommitProtocol(all, appender, CLOCK, SimulatedShards::retryOnce),
                    new TransactionMemory(
                            all.all().stream().map(Shard::state).toList(),
                            new MemoryAccount(Share.TRANSACTIONS, WAITING_BYTES_MAX)),
                    Runnable::run,
                    CLOCK,
                    random);
        }

        @SuppressWarnings("unchecked") // Transactions call only getters, submit(Command) and view(Function).
        private Shard connect(int number) {
            ShardData data = shards.get(number).data();
            Journal remote = (Journal) Proxy.newProxyInstance(
                    Journal.class.getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) -> {
                        if (arguments == null) {
                            return method.invoke(data.journal());
                        }
                        return arguments[0] instanceof Command<?> command
                                ? send(() -> data.journal().submit(command))
                                : send(() -> data.journal().view((Function<LogPosition, Object>) arguments[0]));
                    });
            return new Shard(number, data, remote, Leadership.ALONE, new Barriers(remote));
        }

        private <R> CompletableFuture<R> send(Supplier<CompletableFuture<R>> request) {
            Call<R> call = new Call<>(this, request, new CompletableFuture<>());
            network.add(call);
            return call.response;
        }
    }

    SimulatedShards(Random random) {
        this.random = random;
        IntStream.range(0, shards.size()).forEach(shard -> apply(shard, new RaiseLevelCommand(FeatureLevels.NEWEST)));
    }

    private static <R> CompletableFuture<R> retryOnce(
            Supplier<CompletableFuture<R>> step, Predicate<Throwable> isRetriable) {
        return step.get()
                .exceptionallyCompose(failure -> isRetriable.test(Failures.cause(failure))
                        ? step.get()
                        : CompletableFuture.failedFuture(failure));
    }

    Node startNode() {
        return new Node(false);
    }

    /** Starts a node that needs a barrier to know that its replicas are up to date. */
    Node startFollower() {
        return new Node(true);
    }

    /** Applies a command at once, bypassing the network. */
    <R> R apply(int shard, Command<R> command) {
        return shards.get(shard).data().journal().submit(command).join();
    }

    Topic create(String name, int partitions) {
        return propagate(apply(
                        0,
                        new CreateTopicCommand(
                                name, partitions, TopicConfig.DEFAULTS, 1 << 16, CLOCK.instant(), shards.size()))
                .topic());
    }

    void addPartition(String name) {
        Topic topic = shards.get(0).topic(name).orElseThrow();
        propagate(apply(0, new AlterTopicCommand(topic.id(), topic.partitions() + 1, TopicConfig.DEFAULTS)));
    }

    private Topic propagate(Topic topic) {
        IntStream.range(1, shards.size()).forEach(shard -> apply(shard, new PutTopicCommand(topic)));
        return topic;
    }

    List<String> payloads(String name) {
        Topic topic = shards.get(0).topic(name).orElseThrow();
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> shards.get(topic.shardOf(partition)).log(topic.partition(partition)))
                .flatMap(log -> ShardDataFixture.payloads(log).stream())
                .toList();
    }

    /** Delivers a random command, loses it, or reports an unknown outcome while the command stays on its way. */
    void deliverOneUnreliably() {
        if (network.isEmpty()) {
            return;
        }
        // Preferring the newest command lets a few old ones arrive very late.
        int index = random.nextInt(3) == 0 ? random.nextInt(network.size()) : network.size() - 1;
        switch (random.nextInt(20)) {
            case 0 -> network.remove(index).fail(Reason.NOT_LEADER);
            case 1 -> network.remove(index).fail(Reason.OUTCOME_UNKNOWN);
            case 2 -> network.get(index).fail(Reason.OUTCOME_UNKNOWN);
            default -> network.remove(index).deliver();
        }
    }

    /** Delivers up to {@code max} commands in order, including those sent meanwhile, and returns their number. */
    int deliver(int max) {
        int delivered = 0;
        for (; delivered < max && !network.isEmpty(); delivered++) {
            network.remove(0).deliver();
        }
        return delivered;
    }

    void failNext(Reason reason) {
        network.remove(0).fail(reason);
    }

    void loseAll() {
        network.clear();
    }

    <R> R await(CompletableFuture<R> future) {
        deliver(Integer.MAX_VALUE);
        return future.join();
    }

    @Override
    public void close() throws IOException {
        for (ShardDataFixture shard : shards) {
            shard.close();
        }
    }
}
