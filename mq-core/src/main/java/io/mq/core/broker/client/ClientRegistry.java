package io.mq.core.broker.client;

import io.mq.core.delivery.MemberDescription;
import io.mq.core.message.Names;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * This node's client connections, and the flows and group members that it serves, including those of forwarded calls.
 *
 * <p>Thread-safe. Only adding and removing a flow takes a lock.
 */
public final class ClientRegistry {

    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

    /** Three for each of 10,000 connections. A flow takes less than 1 KB with names of the usual length. */
    static final int FLOWS_MAX = 30_000;

    /** Keeps one client from using up {@link #FLOWS_MAX}. */
    static final int FLOWS_PER_CLIENT_MAX = 100;

    /** Long enough to find the publisher of a burst after an alert has fired. */
    static final Duration IDLE_MAX = Duration.ofMinutes(5);

    record MemberKey(String group, String consumerId, String address) {}

    private final String nodeId;
    private final InstantSource clock;
    private final LongSupplier nanoClock;

    /** Starts from the current time, so that an id is not used again after a restart. */
    private final AtomicLong idCounter;

    private final Map<String, ClientSocket> sockets = new ConcurrentHashMap<>();
    private final Map<Flow.Key, Flow> flows = new ConcurrentHashMap<>();
    private final Map<MemberKey, ClientCall> members = new ConcurrentHashMap<>();

    /** The number of flows by client id. Guarded by {@code this}. */
    private final Map<String, Integer> flowCounts = new HashMap<>();

    private long sampledNanos;

    public ClientRegistry(String nodeId, InstantSource clock, LongSupplier nanoClock) {
        this.nodeId = nodeId;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.idCounter = new AtomicLong(clock.millis() * 1000);
        this.sampledNanos = nanoClock.getAsLong();
    }

    String nodeId() {
        return nodeId;
    }

    /** @param disconnect closes the connection without blocking */
    public ClientSocket add(String address, Runnable disconnect) {
        String id = ClientInfo.shortId(nodeId + " connection " + idCounter.incrementAndGet());
        ClientSocket socket = new ClientSocket(
                new ClientInfo(id, ClientInfo.Protocol.GRPC, nodeId, address, ""), clock.instant(), disconnect);
        sockets.put(id, socket);
        return socket;
    }

    /** Stops listing a connection that has closed, or that turns out to come from another node. */
    public void remove(ClientSocket socket) {
        sockets.remove(socket.info().id());
    }

    public void disconnect(String id) {
        Optional.ofNullable(sockets.remove(id)).ifPresent(ClientSocket::disconnect);
    }

    /** REST requests count as one client if they have the same host, user and user agent. */
    public ClientInfo restClient(String host, String user, String userAgent) {
        String id = ClientInfo.shortId(String.join(" ", nodeId, host, user, userAgent));
        return new ClientInfo(id, ClientInfo.Protocol.REST, nodeId, host, userAgent);
    }

    public ClientCall call(ClientInfo client, String user) {
        return new ClientCall(this, client, user);
    }

    /** Finds or creates a flow. Beyond the limits, the result is not listed. */
    Flow flow(Flow.Key key, ClientInfo client, String user) {
        Flow flow = flows.get(key);
        return flow != null ? flow : register(new Flow(key, client, user, clock.instant()));
    }

    private synchronized Flow register(Flow flow) {
        Flow.Key key = flow.key;
        // The broker has not validated the names yet.
        boolean fits = Math.max(key.topic().length(), key.group().length()) <= Names.CHARS_MAX
                && flows.size() < FLOWS_MAX
                && flowCounts.getOrDefault(key.clientId(), 0) < FLOWS_PER_CLIENT_MAX;
        if (fits && flows.putIfAbsent(key, flow) == null) {
            flowCounts.merge(key.clientId(), 1, Integer::sum);
        }
        return flows.getOrDefault(key, flow);
    }

    private synchronized void forget(Flow flow) {
        flows.remove(flow.key);
        flowCounts.compute(flow.key.clientId(), (id, count) -> count == 1 ? null : count - 1);
    }

    void joined(MemberKey member, ClientCall call) {
        members.put(member, call);
    }

    void left(MemberKey member, ClientCall call) {
        members.remove(member, call);
    }

    /** Adds the user, client and connection to a member of a group that this node coordinates. */
    public MemberDescription identify(String group, MemberDescription member) {
        ClientCall call = members.get(new MemberKey(group, member.consumerId(), member.client()));
        return call == null
                ? member
                : member.from(new MemberDescription.Origin(
                        call.user(), call.client().userAgent(), call.client().id()));
    }

    /** Updates the rates and forgets old flows. Calls must not be concurrent. */
    public void sample() {
        long now = nanoClock.getAsLong();
        double seconds = (now - sampledNanos) / 1e9;
        if (seconds <= 0) {
            return;
        }
        sampledNanos = now;
        for (Flow flow : flows.values()) {
            if (flow.sample(seconds) > IDLE_MAX.toSeconds()
                    || (isOwnSocket(flow.client) && !sockets.containsKey(flow.client.id()))) {
                forget(flow);
            }
        }
    }

    private boolean isOwnSocket(ClientInfo client) {
        return client.protocol() == ClientInfo.Protocol.GRPC && client.node().equals(nodeId);
    }

    /** Returns this node's part of a {@link ClientListing}. */
    public List<ClientDescription> report() {
        Map<String, List<Flow>> byClient =
                flows.values().stream().collect(Collectors.groupingBy(flow -> flow.client.id()));
        List<ClientDescription> report = new ArrayList<>();
        sockets.forEach((id, socket) -> report.add(socket.describe(describe(byClient.getOrDefault(id, List.of())))));
        for (List<Flow> ofClient : byClient.values()) {
            Flow oldest = Collections.min(ofClient, Comparator.comparing(flow -> flow.since));
            if (!isOwnSocket(oldest.client)) {
                report.add(new ClientDescription(oldest.client, oldest.user, oldest.since, describe(ofClient)));
            }
        }
        return report;
    }

    private static List<FlowDescription> describe(List<Flow> flows) {
        return flows.stream().map(Flow::describe).sorted(FlowDescription.ORDER).toList();
    }
}
