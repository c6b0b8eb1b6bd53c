package io.mq.client;

import io.mq.batch.NameEscapes;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.IdempotentCall;
import io.mq.proto.EnsureDestinationRequest;
import io.mq.proto.UnsubscribeRequest;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.regex.Pattern;

/**
 * Queues, topics and subscriptions as Jakarta Messaging defines them. A <i>queue</i> is a topic with a queue group of
 * the same name. A <i>subscription</i> is a queue group that starts at the end of its topic.
 *
 * <p>Thread-safe. Each method blocks, retries during a failover until the client's deadline, and reports a failure as
 * an {@link MqException}.
 */
public final class Destinations {

    private static final Pattern TEMPORARY = Pattern.compile("tmp\\.[0-9a-f]{16}");

    private final Connection connection;

    Destinations(Connection connection) {
        this.connection = connection;
    }

    /**
     * Ensures that a queue exists. Any permission on the topic is enough if it does.
     *
     * @param create whether to create a missing topic, with one partition, {@code keep_unsettled} and
     *     {@code delete_settled}. If false, a missing topic fails with {@code TOPIC_NOT_FOUND}.
     */
    public void ensureQueue(String name, boolean create) {
        ensureQueue(name, create, 0);
    }

    /** Like {@link #ensureQueue(String, boolean)}, with the delivery attempts of a new group; 0 for the default. */
    public void ensureQueue(String name, boolean create, int maxAttempts) {
        ensure(name, "", true, create, maxAttempts);
    }

    /**
     * Ensures that a topic exists. Any permission on the topic is enough if it does.
     *
     * @param create whether to create a missing topic, with one partition and {@code delete_settled}. If false, a
     *     missing topic fails with {@code TOPIC_NOT_FOUND}.
     */
    public void ensureTopic(String name, boolean create) {
        ensure(name, "", false, create, 0);
    }

    /**
     * Like {@link #ensureQueue} or {@link #ensureTopic}, but reserves a new topic for this destination.
     *
     * @param unescapedName a Jakarta Messaging name, such as {@code jms/orders} for the topic {@code jms_2Forders}
     * @throws MqException {@code TOPIC_EXISTS} if the topic is reserved for another name or kind of destination
     */
    public void ensureReserved(String unescapedName, boolean isQueue, boolean create, int maxAttempts) {
        ensure(NameEscapes.ofDestination(unescapedName), unescapedName, isQueue, create, maxAttempts);
    }

    private void ensure(String name, String unescapedName, boolean isQueue, boolean create, int maxAttempts) {
        IdempotentCall.await(
                connection,
                MessageQueueServiceGrpc.getEnsureDestinationMethod(),
                EnsureDestinationRequest.newBuilder()
                        .setName(name)
                        .setUnescapedName(unescapedName)
                        .setQueue(isQueue)
                        .setCreate(create)
                        .setMaxAttempts(maxAttempts)
                        .build());
    }

    /**
     * Deletes a durable subscription, shared or not.
     *
     * @throws MqException {@code SUBSCRIPTION_IN_USE} while a connection has a claim on it, or {@code GROUP_NOT_FOUND}
     */
    public void unsubscribe(String group) {
        try {
            IdempotentCall.await(
                    connection,
                    MessageQueueServiceGrpc.getUnsubscribeMethod(),
                    UnsubscribeRequest.newBuilder().setConsumerGroup(group).build());
        } catch (MqException e) {
            // An earlier attempt, whose response was lost, may have deleted the group.
            if (!e.isOutcomeUnknown() || !e.reason().equals("GROUP_NOT_FOUND")) {
                throw e;
            }
        }
    }

    /**
     * Returns whether the name has the form that the server gives to temporary destinations.
     *
     * @hidden for internal use only
     */
    public static boolean isTemporary(String topic) {
        return TEMPORARY.matcher(topic).matches();
    }
}
