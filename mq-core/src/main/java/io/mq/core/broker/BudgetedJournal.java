package io.mq.core.broker;

import io.mq.core.command.Command;
import io.mq.core.command.CommandCodec;
import io.mq.core.command.LogPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.journal.Journal;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.state.ShardState;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Charges a shard's commands to memory shares that all shards of the node use: the commands themselves until they are
 * answered, and the metadata that they add.
 */
record BudgetedJournal(Journal journal, ShardState state, MemoryAccount memory, MetadataMemory metadata)
        implements Journal {

    /** The objects around a command: its futures, its place in the queue and its caller's state. */
    private static final int OVERHEAD_BYTES = 400;

    /** Larger commands leave a sixteenth of the share free, so that commits and settlements pass a flood of messages. */
    private static final int SMALL_BYTES = 16 << 10;

    @Override
    public <R> CompletableFuture<R> submit(Command<R> command) {
        long bytes = (long) CommandCodec.sizeOf(command) + OVERHEAD_BYTES;
        if (!memory.tryAcquire(bytes, bytes > SMALL_BYTES ? memory.limit() / 16 * 15 : memory.limit())) {
            return CompletableFuture.failedFuture(memory.refusal());
        }
        long metadataBytes;
        try {
            metadataBytes = metadata.admit(state, command);
        } catch (BrokerException e) {
            memory.release(bytes);
            return CompletableFuture.failedFuture(e);
        }
        // A dependent future would wrap failures in a CompletionException, which callers of a journal do not expect.
        CompletableFuture<R> answer = new CompletableFuture<>();
        var unused = journal.submit(command).whenComplete((result, failure) -> {
            memory.release(bytes);
            if (metadataBytes > 0) {
                metadata.answered(metadataBytes, failure == null);
            }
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
    public void release(LogPosition through) {
        journal.release(through);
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
    public void drain() {
        journal.drain();
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }
}
