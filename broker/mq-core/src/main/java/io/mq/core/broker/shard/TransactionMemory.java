package io.mq.core.broker.shard;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Totals;
import io.mq.core.state.ShardState;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Limits the heap of the transactions that are prepared, or that wait for another shard or for a seek. A transaction is
 * checked once, before any of it is journaled, so the limit never refuses a decision. Thread-safe.
 */
public final class TransactionMemory {

    /** Most transactions are decided within milliseconds, which frees their memory. */
    private static final Duration RETRY = Duration.ofMillis(100);

    private static final String ADVICE =
            "try again later, resolve the transactions in doubt that 'mq transaction list' shows";

    private final List<ShardState> shards;
    private final MemoryAccount account;
    private final Capacity perUser;

    /** The bytes of waiting requests and of prepares in flight, by transaction id. Guarded by {@code this}. */
    private final Totals<String> reserved = new Totals<>();

    /** The same bytes by user. Guarded by {@code this}. */
    private final Totals<String> reservedByUser = new Totals<>();

    /** The bytes charged for stored rows. Guarded by {@code this}. */
    private long storedBytes;

    public TransactionMemory(List<ShardState> shards, MemoryAccount account) {
        this.shards = shards;
        this.account = account;
        account.report(xaLimit(), ADVICE, this::holders);
        this.perUser = account.capacities()
                .addPerHolder(
                        account.describePart("per-user", "transactions", ADVICE),
                        userLimit(xaLimit()),
                        () -> holders().filter(Holder::isSignedIn));
        measure();
    }

    private Stream<Holder> holders() {
        return Stream.concat(
                Holder.users(reservedByUser.asMap()),
                shards.stream()
                        .flatMap(shard -> Holder.users(shard.transactions().heapBytesByOwner())));
    }

    /** XA transactions may stay in doubt for hours, so they must leave room for commits across shards. */
    private long xaLimit() {
        return account.limit() / 8 * 7;
    }

    private static long userLimit(long limit) {
        return limit / 4 * 3;
    }

    /** Updates the account, after decisions and after prepares through other nodes. Must be called regularly. */
    public synchronized void measure() {
        long bytes = shards.stream()
                .mapToLong(shard -> shard.transactions().heapBytes())
                .sum();
        account.charge(bytes - storedBytes);
        storedBytes = bytes;
    }

    /**
     * Reserves memory for a transaction, until the caller {@linkplain #release releases} it. Meanwhile its prepares are
     * always admitted, because a refusal in one shard would turn its acks in the others into nacks.
     *
     * @throws BrokerException {@link Reason#BROKER_BUSY} if the transaction does not fit
     */
    public synchronized void acquire(String id, String user, boolean isXa, long bytes) {
        if (reserved.of(id) == 0) {
            requireRoom(user, bytes, isXa ? xaLimit() : account.limit());
        }
        reserve(id, user, bytes);
    }

    public synchronized void release(String id, String user, long bytes) {
        reserve(id, user, -bytes);
        measure();
    }

    /** Reserves memory for a prepare, until the caller passes the command to {@link #completed}. */
    synchronized void admit(ShardState shard, PrepareCommand command) {
        TransactionHeader header = command.header();
        long bytes = command.parts().heapBytes(header);
        if (isRetry(shard, header)) {
            // A retry adds nothing, and must get its answer even if its original has filled the share.
            reserve(header.id(), header.owner(), bytes);
        } else {
            acquire(header.id(), header.owner(), !header.xid().isEmpty(), bytes);
        }
    }

    void completed(PrepareCommand command) {
        TransactionHeader header = command.header();
        release(header.id(), header.owner(), command.parts().heapBytes(header));
    }

    private void requireRoom(String user, long bytes, long limit) {
        measure();
        if (!fits(bytes, account.used(), limit, owner -> true)) {
            throw account.refusal(Reason.BROKER_BUSY, ADVICE).retryAfter(RETRY);
        }
        long userLimit = userLimit(limit);
        if (!user.isEmpty() && !fits(bytes, usedBy(user), userLimit, user::equals)) {
            throw account.refusalOfUser(perUser, Reason.BROKER_BUSY, userLimit).retryAfter(RETRY);
        }
    }

    /** One transaction, the new one or the largest, may have any size while the others use less than half the limit. */
    private boolean fits(long bytes, long used, long limit, Predicate<String> isOwnerCounted) {
        return used + bytes <= limit
                || used < limit / 2
                || shards.stream()
                        .flatMap(shard -> shard.transactions().findLargest().stream())
                        .filter(row -> isOwnerCounted.test(row.header().owner()))
                        .anyMatch(row -> used + bytes - bytesOf(row.id()) < limit / 2);
    }

    private long usedBy(String user) {
        return reservedByUser.of(user)
                + shards.stream()
                        .mapToLong(shard -> shard.transactions().heapBytesOf(user))
                        .sum();
    }

    private void reserve(String id, String user, long bytes) {
        reserved.add(id, bytes);
        reservedByUser.add(user, bytes);
        account.charge(bytes);
    }

    /** Returns the memory of the parts that a transaction already has in any shard. */
    private long bytesOf(String id) {
        return reserved.of(id)
                + shards.stream()
                        .flatMap(shard -> shard.transactions().find(id).stream())
                        .mapToLong(row -> row.heapBytes())
                        .sum();
    }

    private static boolean isRetry(ShardState shard, TransactionHeader header) {
        return header.isSequenced()
                && shard.transactors()
                        .statusOf(header.transactor(), header.sequence())
                        .isPresent();
    }
}
