package io.mq.core.broker.shard;

import io.mq.core.broker.metadata.MetadataMemory;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.LogPosition;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.journal.Journal;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.state.ShardState;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A journal wrapper that rejects a command if the node's memory budget is exhausted. A command's size is charged to the
 * budget until the command completes. If the command adds metadata, such as a topic, that metadata is charged too.
 * So is the row that a prepare adds.
 */
public record BudgetedJournal(
        Journal journal,
        ShardState state,
        MemoryAccount memory,
        MetadataMemory metadata,
        TransactionMemory transactions)
        implements Journal {

    /** The estimated heap overhead of a pending command: its futures, its queue entry and the caller's state. */
    private static final int OVERHEAD_BYTES = 400;

    /**
     * The maximum size of a "small" command. One sixteenth of the journal's memory budget is reserved for small
     * commands, leases and settlements, so that consumers make progress during a flood of large publishes.
     */
    private static final int SMALL_BYTES = 16 << 10;

    @Override
    public <R> CompletableFuture<R> submit(Command<R> command) {
        if (!(command instanceof PrepareCommand prepare)) {
            return submitWithinBudget(command);
        }
        try {
            transactions.admit(state, prepare);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<R> answer = submitWithinBudget(command);
        var _ = answer.whenComplete((result, failure) -> transactions.completed(prepare));
        return answer;
    }

    private <R> CompletableFuture<R> submitWithinBudget(Command<R> command) {
        int size = CommandCodec.sizeOf(command);
        long bytes = (long) size + OVERHEAD_BYTES;
        boolean mayUseReserve = bytes <= SMALL_BYTES || command.traits().reserve() == CommandTraits.Reserve.ALWAYS;
        if (!memory.tryAcquire(bytes, mayUseReserve ? memory.limit() : memory.limit() / 16 * 15)) {
            return CompletableFuture.failedFuture(memory.refusal());
        }
        MetadataMemory.Reservation added;
        try {
            added = metadata.admit(state, command);
        } catch (BrokerException e) {
            memory.release(bytes);
            return CompletableFuture.failedFuture(e);
        }
        // Return a new future instead of the result of whenComplete(). That result would wrap a failure in a
        // CompletionException, but the journal's callers expect the original exception.
        CompletableFuture<R> answer = new CompletableFuture<>();
        var _ = journal.submit(command, size).whenComplete((result, failure) -> {
            memory.release(bytes);
            added.complete(failure == null);
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    @Override
    public <T> CompletableFuture<T> view(Function<LogPosition, T> view) {
        return journal.view(view);
    }

    @Override
    public void holdUntil(CompletableFuture<?> submitted) {
        journal.holdUntil(submitted);
    }

    @Override
    public void release(LogPosition through) {
        journal.release(through);
    }

    @Override
    public void deleteSurplusSpares() {
        journal.deleteSurplusSpares();
    }

    @Override
    public long bytesWritten() {
        return journal.bytesWritten();
    }

    @Override
    public void poison(IOException cause) {
        journal.poison(cause);
    }

    @Override
    public boolean isHealthy() {
        return journal.isHealthy();
    }

    @Override
    public long commitWaitNanos() {
        return journal.commitWaitNanos();
    }

    @Override
    public void drain() {
        journal.drain();
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }
}
