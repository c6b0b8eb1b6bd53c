package io.mq.grpc.consume;

import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.session.Session;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.LargeMessage;
import java.util.concurrent.CompletableFuture;

/**
 * The message source that is used when this node both coordinates the consumer's group and delivers all of the
 * consumer's partitions.
 */
record CoordinatorMessageSource(Session session, String group, String client) implements MessageSource {

    @Override
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        return session.reader().subscribe(request, subscriber);
    }

    @Override
    public CompletableFuture<Committed> commit(ConsumeCommit commit) {
        return session.groups()
                .commit(
                        group,
                        commit.getTopic(),
                        commit.getPartition(),
                        commit.getOffset(),
                        commit.getMetadata(),
                        commit.getGeneration());
    }

    @Override
    public void cancelledAfter(LargeMessage message) {
        LargeMessageTracker.report(message, session.reader().stuckReaders(), group, client);
    }
}
