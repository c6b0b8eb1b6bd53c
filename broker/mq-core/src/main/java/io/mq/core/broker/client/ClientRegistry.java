package io.mq.core.broker.client;

import io.mq.core.delivery.MemberDescription;
import io.mq.core.message.Names;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node's client connections, and the flows and group members that it serves, including those of forwarded calls.
 *
 * <p>Thread-safe. Only adding and removing a flow takes a lock.
 */
public final class ClientRegistry {

    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

    /** Three for each of 10,000 connections. A flow takes less than 1 KB with names of the usual length. */
    private static final int FLOWS_MAX = 30_000;

    /** Flows are not charged, because statistics must not keep clients out. Their limit follows the share instead. */
    static final int SHARE_BYTES_PER_FLOW = 4 << 10;

    /** Keeps one client from using up the node's limit. */
    static final int FLOWS_PER_CLIENT_MAX = 100;

    /** Long enough to find the publisher of a burst after an alert has fired. */
    static final Duration IDLE_MAX = Duration.ofMinutes(5);

    record MemberKey(String group, String consumerId, String address) {}

    private final String nodeId;
    private final long flowsMax;
    private final InstantSource clock;
    private final LongSupplier nanoClock;

    /** Starts from the current time, so that an id is not used again after a restart. */
    private final AtomicLong idCounter;

    private final Map<String, ClientSocket> sockets = new ConcurrentHashMap<>();
    private final Map<Flow.Key, Flow> flows = new ConcurrentHashMap<>();

    /** A member has several calls if it opens a stream per topic, or joins again. The lists are immutable. */
    private final Map<MemberKey, List<ClientCall>> members = new ConcurrentHashMap<>();

    /** The number of flows by client id. Changed only under the lock of {@code this}. */
    private final Map<String, Integer> flowCounts = new ConcurrentHashMap<>();

    private final KafkaTraffic kafka = new KafkaTraffic();

    private long sampledNanos;

    /** @param shareBytes the size of the memory share for connections */
    public ClientRegistry(String nodeId, long shareBytes, InstantSource clock, LongSupplier nanoClock) {
        this.nodeId = nodeId;
        this.flowsMax = Math.min(FLOWS_MAX, shareBytes / SHARE_BYTES_PER_FLOW);
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.idCounter = new AtomicLong(clock.millis() * 1000);
        this.sampledNanos = nanoClock.getAsLong();
    }

    String nodeId() {
        return nodeId;
    }

    public KafkaTraffic kafka() {
        return kafka;
    }

    /** Lists a gRPC connection. */
    public ClientSocket add(String address, Runnable disconnect) {
        return add(ClientInfo.Protocol.GRPC, address, disconnect);
    }

    /** @param disconnect closes the connection without blocking */
    public ClientSocket add(ClientInfo.Protocol protocol, String address, Runnable disconnect) {
        String id = ClientInfo.shortId(nodeId + " connection " + idCounter.incrementAndGet());
        ClientSocket socket =
                new ClientSocket(new ClientInfo(id, protocol, nodeId, address, ""), clock.instant(), disconnect);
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
        if (flow != null) {
            return flow;
        }
        Flow created = new Flow(key, client, user, clock.instant());
        // Every publish of an unlisted flow gets here, so it must not take the lock.
        return fits(key) ? register(created) : created;
    }

    private boolean fits(Flow.Key key) {
        // The broker has not validated the names yet.
        return Math.max(key.topic().length(), key.group().length()) <= Names.CHARS_MAX
                && flows.size() < flowsMax
                && flowCounts.getOrDefault(key.clientId(), 0) < FLOWS_PER_CLIENT_MAX;
    }

    private synchronized Flow register(Flow flow) {
        Flow.Key key = flow.key;
        if (fits(key) && flows.putIfAbsent(key, flow) == null) {
            flowCounts.merge(key.clientId(), 1, Integer::sum);
        }
        return flows.getOrDefault(key, flow);
    }

    private synchronized void forget(Flow flow) {
        flows.remove(flow.key);
        flowCounts.compute(flow.key.clientId(), (id, count) -> count == 1 ? null : count - 1);
    }

    void joined(MemberKey member, ClientCall call) {
        members.merge(
                member,
                List.of(call),
                (calls, added) -> Stream.concat(calls.stream(), added.stream()).toList());
    }

    void left(MemberKey member, ClientCall call) {
        members.computeIfPresent(member, (key, calls) -> {
            List<ClientCall> others =
                    calls.stream().filter(each -> !each.equals(call)).toList();
            return others.isEmpty() ? null : others;
        });
    }

    /** Adds the user, client and connection to a member of a group that this node coordinates. */
    public MemberDescription identify(String group, MemberDescription member) {
        List<ClientCall> calls = members.get(new MemberKey(group, member.consumerId(), member.client()));
        if (calls == null) {
            return member;
        }
        ClientCall call = calls.get(0);
        return member.from(new MemberDescription.Origin(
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
        return client.protocol() != ClientInfo.Protocol.REST && client.node().equals(nodeId);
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
