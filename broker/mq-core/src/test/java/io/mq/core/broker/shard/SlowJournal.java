package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A journal wrapper that can delay one command, so that later commands overtake it. */
public final class SlowJournal implements Journal {

    private final Journal journal;
    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Guarded by {@code this}. */
    private boolean isHolding;

    public SlowJournal(Journal journal) {
        this.journal = journal;
    }

    /** Delays the next command until {@link #release} is called. */
    public synchronized void hold() {
        isHolding = true;
    }

    public void awaitHeld() {
        assertThat(held).succeedsWithin(Duration.ofSeconds(20));
    }

    public void release() {
        released.complete(null);
    }

    @Override
    public <R> CompletableFuture<R> submit(Command<R> command) {
        synchronized (this) {
            if (isHolding) {
                isHolding = false;
                held.complete(null);
                return released.thenCompose(done -> journal.submit(command));
            }
        }
        return journal.submit(command);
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
