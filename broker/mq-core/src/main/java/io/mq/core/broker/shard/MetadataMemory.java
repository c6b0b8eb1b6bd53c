package io.mq.core.broker.shard;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.command.Command;
import io.mq.core.command.MetadataBudget;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.Claim;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateView;
import io.mq.core.state.connection.ConnectionRecords;
import io.mq.core.state.group.GroupOffsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Limits the heap used by metadata: topics, groups, offsets, producers, access entries and tiered segments. The
 * separate limits on the number of topics, groups and so on are not enough, because these numbers multiply. For
 * example, 1,000 groups that read 1,000 partitions have a million offsets.
 *
 * <p>The memory limit is checked only before a new command is journaled, so a node can always load the metadata that it
 * has already stored. Sizes are estimates based on heap measurements. Thread-safe.
 */
public final class MetadataMemory {

    private static final int TOPIC_BYTES = 1500;
    private static final int PARTITION_BYTES = 1600;
    private static final int GROUP_SETTINGS_BYTES = 600;

    /** The heap usage per character of a filter, which is kept both as text and as a parsed expression. */
    private static final int FILTER_CHAR_BYTES = 20;

    /** The statistics have a row for every partition of a topic that a group reads, even if it has no offset there. */
    public static final int MISSING_OFFSET_BYTES = 300;

    private static final int TIERED_SEGMENT_BYTES = 150;
    private static final int TRANSACTOR_BYTES = 120;
    private static final int PRODUCER_BYTES = 200;
    private static final int PRODUCER_PARTITION_BYTES = 400;

    /**
     * The most metadata, in bytes, that a command may add on the basis of the last periodic measurement. A larger
     * addition triggers a new measurement, because the last one may miss recent changes, such as those made by a
     * previous leader.
     */
    private static final int UNMEASURED_BYTES_MAX = 16 << 10;

    private final MemoryAccount account;

    /**
     * The bytes charged to {@code account} for metadata that is already stored. The account's other bytes are
     * reservations for commands in flight, which keep concurrent commands from exceeding the limit together.
     */
    private final AtomicLong storedBytes = new AtomicLong();

    private final List<ShardState> shards;
    private final StateView state;

    public MetadataMemory(List<ShardState> shards, MemoryAccount account) {
        this.shards = shards;
        this.state = new StateView(shards);
        this.account = account;
        measure();
    }

    /**
     * Recomputes the size of the stored metadata, to account for deletions and for changes made through other nodes.
     * Must be called regularly.
     */
    public synchronized void measure() {
        // Read storedBytes before measuring, and add only the difference afterwards. If a command completes during the
        // measurement, its bytes may then be counted twice until the next measurement, but are never missed.
        long before = storedBytes.get();
        long bytes = (long) state.topicCount() * TOPIC_BYTES + (long) state.partitionCount() * PARTITION_BYTES;
        for (ShardState shard : shards) {
            bytes += shard.offsets().heapBytes()
                    + shard.kafkaGroups().heapBytes()
                    + shard.priorities().heapBytes()
                    + shard.deduplicationIds().heapBytes()
                    + shard.access().policy().heapBytes()
                    + shard.connections()
                            .all()
                            .map(Claim::name)
                            .mapToLong(ConnectionRecords::heapBytes)
                            .sum()
                    + (long) shard.transactors().size() * TRANSACTOR_BYTES
                    + (long) shard.producers().size() * PRODUCER_BYTES
                    + (long) shard.producers().sequencesSize() * PRODUCER_PARTITION_BYTES;
            for (Topic topic : shard.catalog().topics()) {
                bytes += missingOffsetsBytes(
                        topic, shard.offsets().readers().missingOffsets(topic.id(), partitionsIn(shard, topic)));
            }
            bytes += shard.logs().all().stream()
                            .mapToLong(log -> log.tier().count())
                            .sum()
                    * TIERED_SEGMENT_BYTES;
        }
        bytes += state.groupSettings().mapToLong(MetadataMemory::bytes).sum();
        storedBytes.addAndGet(bytes - before);
        account.release(before - bytes);
    }

    private int partitionsIn(ShardState shard, Topic topic) {
        int number = shards.indexOf(shard);
        return topic.shards() == 1
                ? topic.partitions()
                : (int) IntStream.range(0, topic.partitions())
                        .filter(partition -> topic.shardOf(partition) == number)
                        .count();
    }

    /** A group that lacks offsets in one shard may have none at all in the others, which therefore cannot count them. */
    private static long missingOffsetsBytes(Topic topic, long missingInShard) {
        return missingInShard * topic.shards() * MISSING_OFFSET_BYTES;
    }

    public boolean isNearlyFull() {
        return account.used() > softLimit();
    }

    /** Returns whether idle transactors should expire early, because new ones may soon be refused. */
    public boolean needsRoomForTransactors() {
        return transactorBytes() > account.limit() / 4 || account.used() > account.limit() / 4 * 3;
    }

    /** Returns whether idle Kafka producers should expire early, because new producers may soon be refused. */
    public boolean needsRoomForProducers(int producersMax, int sequencesMax) {
        return account.used() > account.limit() / 2
                || shards.stream()
                        .map(ShardState::producers)
                        .anyMatch(known -> known.size() > producersMax / 4 || known.sequencesSize() > sequencesMax / 4);
    }

    private long transactorBytes() {
        return shards.stream().mapToLong(shard -> shard.transactors().size()).sum() * TRANSACTOR_BYTES;
    }

    private long softLimit() {
        return account.limit() / 8 * 7;
    }

    /**
     * Reserves memory for the metadata that a command will add to a shard. The caller must call {@link #commandCompleted} when
     * the command completes.
     *
     * @return the bytes reserved; 0 for a command that adds nothing, which is always admitted
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if the metadata budget is exhausted
     */
    long admit(ShardState shard, Command<?> command) {
        return command.traits().metadataCost().reserveIn(new ShardBudget(shard));
    }

    /** Refuses new producer state before the budget is full, because an operator cannot delete producers. */
    private long admitProducerState(long bytes) {
        return acquire(bytes, softLimit(), "reuse producers, lower mq.producers.expiration");
    }

    private long admitTopicOrGroupState(long bytes) {
        return bytes <= 0 ? 0 : acquire(bytes, account.limit(), "delete unused topics or groups, use fewer partitions");
    }

    private long admitClaim(ShardState shard, String user, String name) {
        String advice = "close unused connections, subscriptions and temporary destinations";
        requireBelowUserLimit(user, shard.connections().heldBytesOf(user), account.limit() / 4, advice);
        return acquire(ConnectionRecords.heapBytes(name), softLimit(), advice);
    }

    /** Anonymous callers have no limit of their own, as they have no quota. */
    private void requireBelowUserLimit(String user, long bytes, long limit, String advice) {
        if (!user.isEmpty() && bytes >= limit) {
            throw account.refusalOfUser(Reason.LIMIT_REACHED, limit, advice);
        }
    }

    /** Transactors get about half of the share, so that they cannot lock out connections, producers and groups. */
    private long admitTransactor(String user, long offsetBytes, long extra) {
        String advice = "reuse clients, wait up to an hour for idle transactors to expire";
        long limit = account.limit() / 2 + extra;
        long owned = shards.stream()
                .mapToLong(each -> each.transactors().countOf(user))
                .sum();
        requireBelowUserLimit(user, owned * TRANSACTOR_BYTES, limit / 4 * 3, advice);
        if (transactorBytes() >= limit) {
            throw account.refusal(Reason.LIMIT_REACHED, advice);
        }
        return acquire(TRANSACTOR_BYTES + offsetBytes, softLimit() + extra, advice);
    }

    void commandCompleted(long bytes, boolean isStored) {
        if (isStored) {
            storedBytes.addAndGet(bytes);
        } else {
            account.release(bytes);
        }
    }

    private long acquire(long bytes, long limit, String advice) {
        if (bytes <= Math.min(limit, UNMEASURED_BYTES_MAX) && account.tryAcquire(bytes, limit)) {
            return bytes;
        }
        measure();
        if (bytes <= limit && account.tryAcquire(bytes, limit)) {
            return bytes;
        }
        throw account.refusal(Reason.LIMIT_REACHED, advice);
    }

    /** Returns the memory needed for a new partition, including an offset for every group that reads the topic. */
    private long bytesOfNewPartition(Topic topic) {
        return PARTITION_BYTES
                + state.groups().stream()
                        .filter(group -> state.offset(group, topic.partition(0)).isPresent())
                        .mapToLong(group -> GroupOffsets.heapBytes(group, ""))
                        .sum();
    }

    private static long bytes(GroupSettings settings) {
        return GROUP_SETTINGS_BYTES + (long) settings.filter().length() * FILTER_CHAR_BYTES;
    }

    private final class ShardBudget implements MetadataBudget {

        private final ShardState shard;

        ShardBudget(ShardState shard) {
            this.shard = shard;
        }

        @Override
        public long reserveTopic(String name, int partitions) {
            return state.topic(name).isPresent()
                    ? 0
                    : admitTopicOrGroupState(TOPIC_BYTES + (long) partitions * PARTITION_BYTES);
        }

        @Override
        public long reservePartitions(int topicId, int partitions) {
            return admitTopicOrGroupState(state.topic(topicId)
                    .filter(topic -> partitions > topic.partitions())
                    .map(topic -> (partitions - topic.partitions()) * bytesOfNewPartition(topic))
                    .orElse(0L));
        }

        @Override
        public long reserveProducer(long producerId) {
            return shard.producers().find(producerId).isPresent() ? 0 : admitProducerState(PRODUCER_BYTES);
        }

        @Override
        public long reserveSequences(long producerId, PartitionId partition) {
            return producerId == 0 || shard.producers().hasSequences(producerId, partition)
                    ? 0
                    : admitProducerState(PRODUCER_PARTITION_BYTES);
        }

        @Override
        public long reserveGroupSettings(Optional<GroupSettings> before, GroupSettings after) {
            return admitTopicOrGroupState(
                    bytes(after) - before.map(MetadataMemory::bytes).orElse(0L));
        }

        @Override
        public long offsetGrowth(String group, PartitionId partition, String metadata) {
            return GroupOffsets.heapBytes(group, metadata)
                    - shard.offsets()
                            .find(group, partition)
                            .map(present -> GroupOffsets.heapBytes(group, present.metadata()))
                            .orElse(0L);
        }

        @Override
        public long readerGrowth(String group, List<PartitionId> partitions) {
            Map<Integer, Long> byNewTopic = partitions.stream()
                    .filter(partition -> !shard.offsets().readers().reads(group, partition.topicId()))
                    .collect(Collectors.groupingBy(PartitionId::topicId, Collectors.counting()));
            return byNewTopic.entrySet().stream()
                    .mapToLong(each -> state.topic(each.getKey())
                            .map(topic -> missingOffsetsBytes(
                                    topic, Math.max(0, partitionsIn(shard, topic) - each.getValue())))
                            .orElse(0L))
                    .sum();
        }

        @Override
        public long reserveOffsets(long bytes) {
            return admitTopicOrGroupState(bytes);
        }

        @Override
        public long reserveTransaction(long transactor, String owner, Optional<Integer> coordinator, long offsetBytes) {
            // A participant checks for its coordinator. Once it has prepared, even a refusal there stores the
            // transactor.
            ShardState deciding = coordinator.map(shards::get).orElse(shard);
            boolean isNew = transactor != TransactionHeader.NO_TRANSACTOR
                    && deciding.transactors().find(transactor).isEmpty();
            return isNew ? admitTransactor(owner, offsetBytes, 0) : reserveOffsets(offsetBytes);
        }

        @Override
        public long reserveAbort(long transactor, String owner) {
            // An abort for a prepared transaction is always admitted: a participant needs it to free its messages.
            boolean isNew = shard.transactors().find(transactor).isEmpty()
                    && shards.stream()
                            .flatMap(each -> each.transactions().all().stream())
                            .noneMatch(row -> row.header().transactor() == transactor);
            // Aborts get extra memory, because refused clients resolve their lost responses with them.
            return isNew ? admitTransactor(owner, 0, account.limit() / 16) : 0;
        }

        @Override
        public long reserveConnection(String user) {
            return admitClaim(shard, user, user);
        }

        @Override
        public long reserveClaim(Claim claim) {
            return admitClaim(shard, shard.connections().userOf(claim), claim.name());
        }

        @Override
        public long reserveAccessEntry(AccessEntry.Type type, ToLongFunction<AccessPolicy> growth) {
            long bytes = growth.applyAsLong(shard.access().policy());
            // Reject new tokens before the metadata budget is completely full. Otherwise any user could fill the budget
            // with tokens, and keep administrators from adding access rules.
            long limit = type == AccessEntry.Type.TOKEN ? softLimit() : account.limit();
            return bytes <= 0 ? 0 : acquire(bytes, limit, "delete unused users, tokens, rules, topics or groups");
        }

        @Override
        public long reserveTieredSegment() {
            return acquire(TIERED_SEGMENT_BYTES, softLimit(), "shorten the retention of tiered topics");
        }
    }
}
