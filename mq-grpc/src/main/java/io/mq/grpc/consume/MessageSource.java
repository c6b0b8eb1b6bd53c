package io.mq.grpc.consume;

import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.LargeMessage;
import java.util.concurrent.CompletableFuture;

/**
 * The source of messages for one consumer call. It also validates and stores the consumer's commits.
 *
 * <p>Methods are called on the call's event loop and must not block.
 */
public interface MessageSource {

    /** @throws BrokerException if the consumer cannot subscribe to the topic */
    Subscription subscribe(SubscribeRequest request, Subscriber subscriber);

    /**
     * Starts delivery. Must be called once, after all topics have been subscribed to.
     *
     * @param onReady runs when the consumer has joined its group, if it has one. If joining fails, the subscriptions
     *     end instead.
     */
    default void begin(Runnable onReady) {
        onReady.run();
    }

    /** @throws BrokerException if the commit is rejected immediately */
    CompletableFuture<Committed> commit(ConsumeCommit commit);

    /** Reports that the client cancelled its call after it was sent this large message. */
    void cancelledAfter(LargeMessage message);
}
