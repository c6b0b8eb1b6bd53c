package io.mq.core.broker.shard;

import io.mq.core.command.PrepareCommand;
import io.mq.core.command.TransactionHeader;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.state.ShardState;
import io.mq.core.state.TransactionRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Limits the heap that prepared transactions use. The limit is checked only before a prepare is journaled, so it never
 * refuses a decision. Thread-safe.
 */
public final class TransactionMemory {

    /** Most transactions are decided within milliseconds, which frees their memory. */
    private static final Duration RETRY = Duration.ofMillis(100);

    private final List<ShardState> shards;
    private final MemoryAccount account;

    /** The bytes reserved for prepares that have not completed, by transaction id. Guarded by {@code this}. */
    private final Map<String, Long> reserved = new HashMap<>();

    /** The bytes charged for stored rows. Guarded by {@code this}. */
    private long storedBytes;

    /** The id of the largest transaction at the last {@link #measure}, or empty. Guarded by {@code this}. */
    private String largestId = "";

    public TransactionMemory(List<ShardState> shards, MemoryAccount account) {
        this.shards = shards;
        this.account = account;
        measure();
    }

    /** Updates the account, after decisions and after prepares through other nodes. Must be called regularly. */
    public void measure() {
        String largest = shards.stream()
                .flatMap(shard -> shard.transactions().all().stream())
                .collect(Collectors.groupingBy(TransactionRow::id, Collectors.summingLong(row -> row.heapBytes())))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
        synchronized (this) {
            largestId = largest;
            chargeStoredRows();
        }
    }

    private void chargeStoredRows() {
        long bytes = shards.stream()
                .mapToLong(shard -> shard.transactions().heapBytes())
                .sum();
        account.charge(bytes - storedBytes);
        storedBytes = bytes;
    }

    /**
     * Reserves memory for a prepare, until the caller passes the command to {@link #completed}. One transaction, the
     * new one or the largest, may have any size while the others use less than half of the limit.
     *
     * @throws BrokerException {@link Reason#BROKER_BUSY} if the transaction does not fit
     */
    synchronized void admit(ShardState shard, PrepareCommand command) {
        chargeStoredRows();
        TransactionHeader header = command.header();
        long bytes = TransactionRow.heapBytes(header, command.parts());
        // XA transactions may stay in doubt for hours, so they must leave room for commits across shards.
        long limit = header.xid().isEmpty() ? account.limit() : account.limit() / 8 * 7;
        boolean fits = account.used() + bytes <= limit
                || account.used() - bytesOf(header.id()) < limit / 2
                || account.used() + bytes - bytesOf(largestId) < limit / 2;
        // A retry adds nothing, and must get its answer even if its original has filled the share.
        if (!fits && !isRetry(shard, header)) {
            throw account.refusal(
                            Reason.BROKER_BUSY,
                            "try again later, resolve the transactions in doubt that 'mq transaction list' shows")
                    .retryAfter(RETRY);
        }
        reserve(header.id(), bytes);
    }

    synchronized void completed(PrepareCommand command) {
        reserve(command.header().id(), -TransactionRow.heapBytes(command.header(), command.parts()));
        chargeStoredRows();
    }

    private void reserve(String id, long bytes) {
        reserved.merge(id, bytes, (a, b) -> a + b == 0 ? null : a + b);
        account.charge(bytes);
    }

    /** Returns the memory of the parts that a transaction already has in any shard. */
    private long bytesOf(String id) {
        return reserved.getOrDefault(id, 0L)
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
