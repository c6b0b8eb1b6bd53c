package io.mq.core.simulation;

import io.mq.core.broker.Broker;
import io.mq.core.broker.connection.Requester;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.TopicConfig;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A requester who may do everything. */
public record TrustedUser(String user, Broker broker) implements Requester {
    @Override
    public CompletableFuture<?> createTopic(String name, TopicConfig config) {
        return broker.topics().create(name, 1, config);
    }

    @Override
    public <T> CompletableFuture<T> createGroup(
            String group, GroupSettings.Change settings, String topic, Supplier<CompletableFuture<T>> creation) {
        return creation.get();
    }

    @Override
    public <T> CompletableFuture<T> deleteGroup(String group, Supplier<CompletableFuture<T>> deletion) {
        return deletion.get();
    }
}
