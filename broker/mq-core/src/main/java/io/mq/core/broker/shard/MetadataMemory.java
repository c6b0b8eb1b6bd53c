package io.mq.core.broker.shard;

import io.mq.core.access.AccessEntry;
import io.mq.core.command.AbortCommand;
import io.mq.core.command.AddTieredSegmentCommand;
import io.mq.core.command.AlterTopicCommand;
import io.mq.core.command.AppendCommand;
import io.mq.core.command.Command;
import io.mq.core.command.CommitOffsetCommand;
import io.mq.core.command.ConfigureGroupCommand;
import io.mq.core.command.CreateTopicCommand;
import io.mq.core.command.OpenConnectionCommand;
import io.mq.core.command.OpenProducerCommand;
import io.mq.core.command.PrepareCommand;
import io.mq.core.command.PutAccessEntryCommand;
import io.mq.core.command.PutClaimCommand;
import io.mq.core.command.SeekCommand;
import io.mq.core.command.TransactCommand;
import io.mq.core.command.TransactionHeader;
import io.mq.core.command.TransactionParts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.Claim;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.ConnectionRecords;
import io.mq.core.state.GroupOffsets;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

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
                    + shard.access().policy().heapBytes()
                    + shard.connections()
                            .all()
                            .map(Claim::name)
                            .mapToLong(ConnectionRecords::heapBytes)
                            .sum()
                    + (long) shard.transactors().size() * TRANSACTOR_BYTES
                    + (long) shard.producers().size() * PRODUCER_BYTES
                    + (long) shard.producers().sequencesSize() * PRODUCER_PARTITION_BYTES;
            bytes += shard.logs().all().stream()
                            .mapToLong(log -> log.tier().count())
                            .sum()
                    * TIERED_SEGMENT_BYTES;
        }
        bytes += state.groupSettings().mapToLong(MetadataMemory::bytes).sum();
        storedBytes.addAndGet(bytes - before);
        account.release(before - bytes);
    }

    public boolean isNearlyFull() {
        return account.used() > softLimit();
    }

    /** Returns whether idle transactors should expire early, because new ones may soon be refused. */
    public boolean needsRoomForTransactors() {
        return transactorBytes() > account.limit() / 4 || account.used() > account.limit() / 4 * 3;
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
        long producerBytes = producerGrowth(shard, command);
        if (producerBytes > 0) {
            // Reject new producer state before the metadata budget is completely full, because an operator cannot
            // delete producers to free memory.
            return acquire(producerBytes, softLimit(), "reuse producers, lower mq.producers.expiration");
        }
        Optional<String> transactorOwner = ownerOfNewTransactor(shard, command);
        if (transactorOwner.isPresent()) {
            return admitTransactor(shard, command, transactorOwner.get());
        }
        if (command instanceof OpenConnectionCommand open && !open.isResume()) {
            return admitClaim(shard, open.user(), open.user());
        }
        if (command instanceof PutClaimCommand put && put.claim().isHeld()) {
            return admitClaim(
                    shard, shard.connections().userOf(put.claim()), put.claim().name());
        }
        if (command instanceof AddTieredSegmentCommand) {
            return acquire(TIERED_SEGMENT_BYTES, softLimit(), "shorten the retention of tiered topics");
        }
        if (command instanceof PutAccessEntryCommand put) {
            long bytes = put.heapGrowth(shard.access().policy());
            // Reject new tokens before the metadata budget is completely full. Otherwise any user could fill the budget
            // with tokens, and keep administrators from adding access rules.
            long limit = put.entry().key().type() == AccessEntry.Type.TOKEN ? softLimit() : account.limit();
            return bytes <= 0 ? 0 : acquire(bytes, limit, "delete unused users, tokens, rules, topics or groups");
        }
        long bytes = growth(shard, command);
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
    private long admitTransactor(ShardState shard, Command<?> command, String user) {
        String advice = "reuse clients, wait up to an hour for idle transactors to expire";
        // Leave room for aborts, with which the refused clients resolve their lost responses.
        long extra = command instanceof AbortCommand ? account.limit() / 16 : 0;
        long limit = account.limit() / 2 + extra;
        long owned = shards.stream()
                .mapToLong(each -> each.transactors().countOf(user))
                .sum();
        requireBelowUserLimit(user, owned * TRANSACTOR_BYTES, limit / 4 * 3, advice);
        if (transactorBytes() >= limit) {
            throw account.refusal(Reason.LIMIT_REACHED, advice);
        }
        return acquire(TRANSACTOR_BYTES + growth(shard, command), softLimit() + extra, advice);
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

    private static long producerGrowth(ShardState shard, Command<?> command) {
        if (command instanceof AppendCommand append) {
            long producer = append.batch().producerId();
            return producer == 0 || shard.producers().hasSequences(producer, append.partition())
                    ? 0
                    : PRODUCER_PARTITION_BYTES;
        }
        return command instanceof OpenProducerCommand open
                        && shard.producers().find(open.producerId()).isEmpty()
                ? PRODUCER_BYTES
                : 0;
    }

    private Optional<String> ownerOfNewTransactor(ShardState shard, Command<?> command) {
        if (command instanceof TransactCommand transact) {
            return ownerOfNewTransactor(shard, transact.header());
        }
        if (command instanceof PrepareCommand prepare) {
            return ownerOfNewTransactor(shard, prepare.header());
        }
        // An abort for a prepared transaction is always admitted, because a participant needs it to free its messages.
        return command instanceof AbortCommand abort
                        && shard.transactors().find(abort.transactor()).isEmpty()
                        && shards.stream()
                                .flatMap(each -> each.transactions().all().stream())
                                .noneMatch(row -> row.header().transactor() == abort.transactor())
                ? Optional.of(abort.owner())
                : Optional.empty();
    }

    /** A participant checks for its coordinator. Once it has prepared, even a refusal there stores the transactor. */
    private Optional<String> ownerOfNewTransactor(ShardState shard, TransactionHeader header) {
        ShardState coordinator = header.coordinator().map(shards::get).orElse(shard);
        boolean isNew = header.transactor() != TransactionHeader.NO_TRANSACTOR
                && coordinator.transactors().find(header.transactor()).isEmpty();
        return isNew ? Optional.of(header.owner()) : Optional.empty();
    }

    private static long offsetGrowth(ShardState shard, TransactionParts parts) {
        return parts.offsets().stream()
                .mapToLong(part -> Math.max(0, offsetGrowth(shard, part.group(), part.partition(), part.metadata())))
                .sum();
    }

    private long growth(ShardState shard, Command<?> command) {
        if (command instanceof TransactCommand transact) {
            return offsetGrowth(shard, transact.parts());
        }
        if (command instanceof PrepareCommand prepare) {
            return offsetGrowth(shard, prepare.parts());
        }
        if (command instanceof CommitOffsetCommand commit) {
            return offsetGrowth(shard, commit.group(), commit.partition(), commit.metadata());
        }
        if (command instanceof SeekCommand seek) {
            return seek.targets().stream()
                    .mapToLong(target -> offsetGrowth(shard, seek.group(), target.partition(), ""))
                    .sum();
        }
        if (command instanceof ConfigureGroupCommand group) {
            return bytes(group.settings())
                    - group.expected().map(MetadataMemory::bytes).orElse(0L);
        }
        if (command instanceof CreateTopicCommand create
                && state.topic(create.name()).isEmpty()) {
            return TOPIC_BYTES + (long) create.partitions() * PARTITION_BYTES;
        }
        if (command instanceof AlterTopicCommand alter) {
            return state.topic(alter.topicId())
                    .filter(topic -> alter.partitions() > topic.partitions())
                    .map(topic -> (alter.partitions() - topic.partitions()) * bytesOfNewPartition(topic))
                    .orElse(0L);
        }
        return 0;
    }

    private static long offsetGrowth(ShardState shard, String group, PartitionId partition, String metadata) {
        return GroupOffsets.heapBytes(group, metadata)
                - shard.offsets()
                        .find(group, partition)
                        .map(present -> GroupOffsets.heapBytes(group, present.metadata()))
                        .orElse(0L);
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
}
