package io.mq.grpc;

import io.mq.core.command.CommitOffsetCommand.Committed;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.LargeMessage;
import java.util.concurrent.CompletableFuture;

/**
 * Where the messages of one consumer's call come from, and who checks its commits.
 *
 * <p>Called on the thread that serves the call; nothing here waits.
 */
interface Supply {

    /** @throws BrokerException where the consumer cannot be sent this topic */
    Subscription subscribe(SubscribeRequest request, Subscriber subscriber);

    /**
     * To be called once, after all topics.
     *
     * @param onReady runs when the consumer is a member of its group, if it has one; a refusal ends the subscriptions instead
     */
    default void begin(Runnable onReady) {
        onReady.run();
    }

    /** @throws BrokerException where the commit is refused at once */
    CompletableFuture<Committed> commit(ConsumeCommit commit);

    /** The client has ended its call after this message. */
    void leftAfter(LargeMessage message);
}
