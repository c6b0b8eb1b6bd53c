package io.mq.grpc.consume;

import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.delivery.FetchSession;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.session.Session;
import io.mq.grpc.wire.ConsumeMessages;
import io.mq.grpc.wire.RequestAddress;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The fetch sessions of one consumer call, one per topic. Not thread-safe. */
final class TopicFetchSessions {

    private final Session session;
    private final String group;
    private final OptionalInt shard;
    private final Map<String, FetchSession> byTopic = new HashMap<>();

    TopicFetchSessions(Session session, ConsumeInit init) {
        this.session = session;
        this.group = init.getConsumerGroup();
        this.shard = RequestAddress.shardOf(init);
    }

    Subscription open(SubscribeRequest request, Subscriber subscriber) {
        FetchSession fetchSession = session.reader().openFetchSession(request, shard, subscriber);
        byTopic.put(request.topic(), fetchSession);
        return fetchSession.subscription();
    }

    FetchSession of(String topic) {
        ConsumeMessages.require(byTopic.containsKey(topic), "topic", "must be one of the topics listed in init");
        return byTopic.get(topic);
    }

    CompletableFuture<Committed> commit(ConsumeCommit commit) {
        return session.groups()
                .commitFetched(
                        group,
                        commit.getTopic(),
                        commit.getPartition(),
                        commit.getOffset(),
                        commit.getMetadata(),
                        commit.getGeneration());
    }

    void end(BrokerException reason) {
        byTopic.values().forEach(fetchSession -> fetchSession.subscription().endLater(reason));
    }

    CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(
                byTopic.values().stream().map(FetchSession::ended).toArray(CompletableFuture[]::new));
    }
}
