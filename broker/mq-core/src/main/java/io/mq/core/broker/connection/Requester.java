package io.mq.core.broker.connection;

import io.mq.core.broker.shard.DryRun;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.TopicConfig;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The caller of an operation. It authorizes the steps that are needed only in some states, and may refuse each. */
public interface Requester {

    String user();

    /** Returns whether the caller may create both the topic and the group of a queue. */
    default boolean mayCreateQueue(String name) {
        return true;
    }

    /** Throws if the caller could not set a new subscription's selector, or attach a consumer to it. */
    default void checkSubscriber(ClaimRequest request, DryRun run) {}

    /** Creates a topic with one partition, which counts against the caller's quota. */
    CompletableFuture<?> createTopic(String name, TopicConfig config);

    /** Runs {@code creation} if the caller may add the topic to a group with these settings. */
    <T> CompletableFuture<T> createGroup(
            String group, GroupSettings.Change settings, String topic, Supplier<CompletableFuture<T>> creation);

    /** Runs {@code deletion} if the caller may delete the group. */
    <T> CompletableFuture<T> deleteGroup(String group, Supplier<CompletableFuture<T>> deletion);
}
