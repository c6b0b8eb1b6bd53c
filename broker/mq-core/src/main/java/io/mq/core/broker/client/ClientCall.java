package io.mq.core.broker.client;

import io.mq.core.broker.client.FlowDescription.Direction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Attributes the messages and the group membership of one call to its client. Thread-safe. */
public final class ClientCall {

    private final ClientRegistry registry;
    private final ClientInfo client;
    private final String user;

    /** The flows of a consumer stream, by topic. */
    private final Map<String, Flow> subscribed = new ConcurrentHashMap<>();

    /** The flow of the topic that the call named last, or null. */
    private volatile Flow reading;

    /** Null unless the call has joined a group. This field and the next are guarded by {@code this}. */
    private ClientRegistry.MemberKey member;

    private boolean hasEnded;

    ClientCall(ClientRegistry registry, ClientInfo client, String user) {
        this.registry = registry;
        this.client = client;
        this.user = user;
    }

    public ClientInfo client() {
        return client;
    }

    String user() {
        return user;
    }

    /** Returns the user, the program and its host, as the start of a consumer id. */
    public String label() {
        return user + "-" + client.label();
    }

    private Flow flow(Direction direction, String topic, String group) {
        return registry.flow(new Flow.Key(client.id(), direction, topic, group), client, user);
    }

    public void published(String topic, int messages, long bytes) {
        flow(Direction.PUBLISH, topic, "").add(messages, bytes);
    }

    /** Names the source of the messages that {@link #consumed(int, long)} counts. */
    public void reads(String topic, String group) {
        reading = flow(Direction.CONSUME, topic, group);
    }

    /** Like {@link #reads}, but the flow stays listed until the call {@linkplain #end ends}. */
    public synchronized void subscribes(String topic, String group) {
        reads(topic, group);
        if (!hasEnded && subscribed.putIfAbsent(topic, reading) == null) {
            reading.streams.incrementAndGet();
        }
    }

    /** Makes this call the origin of a group member until the call {@linkplain #end ends}. */
    public synchronized void joins(String group, String consumerId, String address) {
        if (!hasEnded && member == null) {
            member = new ClientRegistry.MemberKey(group, consumerId, address);
            registry.joined(member, this);
        }
    }

    public void consumed(int messages, long bytes) {
        count(reading, messages, bytes);
    }

    /** Counts for one topic of a stream that may have several. */
    public void consumed(String topic, int messages, long bytes) {
        count(subscribed.get(topic), messages, bytes);
    }

    private static void count(Flow flow, int messages, long bytes) {
        if (flow != null) {
            flow.add(messages, bytes);
        }
    }

    /** Must be called when a consumer stream ends. Idempotent. */
    public synchronized void end() {
        hasEnded = true;
        subscribed.values().forEach(flow -> flow.streams.decrementAndGet());
        subscribed.clear();
        if (member != null) {
            registry.left(member, this);
        }
    }
}
