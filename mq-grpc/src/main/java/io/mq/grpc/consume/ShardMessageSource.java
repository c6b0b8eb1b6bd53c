package io.mq.grpc.consume;

import io.mq.core.broker.group.StuckReaders;
import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.delivery.FetchSession;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.LargeMessage;
import io.mq.proto.Position;
import io.mq.proto.Release;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The message source for a per-shard stream, which is a Consume call that a consumer opens directly to a shard's
 * leader. The consumer itself requests the partitions to read.
 */
record ShardMessageSource(TopicFetchSessions fetchSessions, StuckReaders stuck, String group, String client)
        implements MessageSource {

    @Override
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        return fetchSessions.open(request, subscriber);
    }

    void read(Position from) {
        ConsumeMessages.require(from.getOffset() >= 0, "read.offset", "must not be negative");
        fetchSessions
                .of(from.getTopic())
                .start(new FetchSession.PartitionFetch(
                        from.getPartition(), from.getGeneration(), from.getOffset(), List.of(), next -> {}));
    }

    void release(Release release, Runnable onReleased) {
        fetchSessions.of(release.getTopic()).stop(release.getPartition(), onReleased);
    }

    @Override
    public CompletableFuture<Committed> commit(ConsumeCommit commit) {
        return fetchSessions.commit(commit);
    }

    @Override
    public void cancelledAfter(LargeMessage message) {
        LargeMessageTracker.report(message, stuck, group, client);
    }
}
