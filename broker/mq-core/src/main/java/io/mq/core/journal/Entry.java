package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.StateMachine;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.error.BrokerException;
import java.util.concurrent.CompletableFuture;

/**
 * A submitted command, with the future that receives its result.
 *
 * @param size the size of the command in bytes, as encoded by {@link io.mq.core.command.codec.CommandCodec}
 */
record Entry<R>(Command<R> command, int size, CompletableFuture<R> future) implements Work {

    boolean isAppend() {
        return command instanceof AppendCommand;
    }

    /** Applies the command, and returns an action that completes the future with the result. */
    Runnable apply(StateMachine stateMachine, long index) {
        try {
            R result = stateMachine.apply(index, command);
            return () -> future.complete(result);
        } catch (BrokerException refused) {
            return () -> future.completeExceptionally(refused);
        }
    }

    @Override
    public void refuse(BrokerException answer) {
        future.completeExceptionally(answer);
    }
}
