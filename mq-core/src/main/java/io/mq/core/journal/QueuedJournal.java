package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.error.Deadlines;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/** What every journal is at its entrance: a queue, and one thread that takes from it. */
abstract class QueuedJournal implements Journal {

    /** How soon applied commands that found the disk full try again to reach their segment. */
    static final Duration REVEAL_RETRY = Duration.ofMillis(100);

    /** For the commands that were submitted before a close: a few writes, or an election. */
    private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(20);

    final WorkQueue queue;
    final StateMachine stateMachine;

    private final Thread taking;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** @param threads makes the thread that takes; it must never be interrupted */
    QueuedJournal(WorkQueue queue, StateMachine stateMachine, ThreadFactory threads) {
        this.queue = queue;
        this.stateMachine = stateMachine;
        this.taking = threads.newThread(this::run);
    }

    /** To be called once, when everything is there that taking needs. */
    final void startTaking() {
        taking.start();
    }

    private void run() {
        try {
            take();
        } catch (RuntimeException | Error e) {
            stop(e);
            throw e;
        } finally {
            queue.end();
            ended.complete(null);
        }
    }

    /** Takes from the queue, on its thread, until the queue {@linkplain WorkQueue#isThrough is through}. */
    abstract void take();

    /** The journal has failed, and takes no more commands. Any thread may call it. */
    abstract void stop(Throwable cause);

    /**
     * Refuses what is new, and waits until the thread has taken what was submitted.
     *
     * @throws IOException where that takes too long; the journal has failed then
     */
    final void closeQueue() throws IOException {
        queue.close();
        awaitOrFail("closing the journal", ended::join);
    }

    /** Failing the journal answers the callers whose commands are stuck. */
    private void awaitOrFail(String activity, Deadlines.Task task) throws IOException {
        try {
            Deadlines.run(activity, FINISH_TIMEOUT, task);
        } catch (IOException e) {
            stop(e);
            throw e;
        }
    }

    @Override
    public final <R> CompletableFuture<R> submit(Command<R> command) {
        int level = levelOf(command);
        return level <= stateMachine.featureLevel()
                ? queue.submit(command)
                : CompletableFuture.failedFuture(Refusals.tooNew(level));
    }

    /** The {@linkplain io.mq.core.command.Levels feature level} from which on a command may be journaled. */
    int levelOf(Command<?> command) {
        return command.type().level();
    }

    @Override
    public final <T> CompletableFuture<T> view(Function<LogPosition, T> view) {
        return queue.view(view);
    }

    @Override
    public final void poison(IOException cause) {
        stop(cause);
    }

    @Override
    public final boolean isHealthy() {
        return queue.failure() == null;
    }

    @Override
    public final void drain() {
        try {
            awaitOrFail("finishing the journal's commands", queue::drain);
        } catch (IOException e) {
            // The journal has failed and says why. Closing goes on without a checkpoint.
        }
    }
}
