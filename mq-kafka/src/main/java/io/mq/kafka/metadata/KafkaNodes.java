package io.mq.kafka.metadata;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.KafkaDirectory;
import io.mq.core.cluster.KafkaDirectory.Listener;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.kafka.api.Call;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/**
 * This node's view of the cluster in Kafka's terms. Announces this node's listener to the other nodes until it is closed.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class KafkaNodes implements AutoCloseable {

    /** Far longer than a leader takes to commit. */
    private static final long COMMIT_MILLIS_MAX = 1_000;

    private final Broker broker;
    private final KafkaDirectory directory;
    private final String zone;

    /**
     * A follower may learn of a commit only from the next heartbeat, and may need two commits to catch up. Two heartbeat
     * intervals are one election timeout. A shard without a leader delays requests about other shards by no more.
     */
    private final long catchUpMillisMax;

    /** Empty for a single node that listens on all interfaces. It advertises the address that each client has used. */
    private final Optional<HostAndPort> advertised;

    public KafkaNodes(Broker broker, Configuration configuration, Supplier<InetSocketAddress> boundAddress) {
        this.broker = broker;
        this.directory = broker.status().kafkaDirectory();
        this.zone = configuration.get(ClusterSettings.ZONE);
        this.catchUpMillisMax = COMMIT_MILLIS_MAX
                + configuration.get(ClusterSettings.ELECTION_TIMEOUT).toMillis();
        this.advertised = advertised(configuration, boundAddress.get());
        directory.advertise(advertised);
        broker.status().addWarningSource(this::leadersWithoutListener);
    }

    static Optional<HostAndPort> advertised(Configuration configuration, InetSocketAddress bound) {
        // Keep a host name as it was given, because clients compare it with the certificate.
        Optional<HostAndPort> named =
                configuration.get(bound.getAddress().isAnyLocalAddress() ? ClusterSettings.ADDR : KafkaSettings.ADDR);
        return configuration
                .get(KafkaSettings.ADVERTISED_ADDR)
                .or(() -> named.map(address -> new HostAndPort(address.host(), bound.getPort())));
    }

    public Brokers brokers(Call call) {
        HostAndPort own = advertised.orElseGet(() -> new HostAndPort(
                call.localAddress().getAddress().getHostAddress(),
                call.localAddress().getPort()));
        return new Brokers(new Listener(broker.status().nodeId(), own, zone), directory.others(), broker.leaderships());
    }

    /** See {@link Brokers#leaderOf}. */
    public Optional<Node> leaderOf(Call call, int shard) {
        return brokers(call).leaderOf(shard);
    }

    String clusterId() {
        UUID id = directory
                .clusterId()
                .orElseGet(() -> UUID.nameUUIDFromBytes(broker.status().nodeId().getBytes(StandardCharsets.UTF_8)));
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
    }

    /** Returns false if this node lags or knows no leader, as when it is starting or is cut off from the others. */
    public boolean isInformed() {
        return !broker.leadership().isLagging()
                && broker.leaderships().stream()
                        .anyMatch(shard ->
                                shard.isLeading() || shard.otherLeader().isPresent());
    }

    /**
     * Waits briefly until this node has applied every change that any node has acknowledged.
     *
     * @return whether it has; completes on the call's worker, and never fails
     */
    public CompletableFuture<Boolean> tryCatchUp(Call call) {
        return broker.caughtUp()
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, catchUpMillisMax, TimeUnit.MILLISECONDS)
                .thenApplyAsync(isCaughtUp -> isCaughtUp, call.worker());
    }

    /** Like {@link #tryCatchUp}, but is content with a complete list of topics, so that it can do without other shards. */
    CompletableFuture<Boolean> tryLearnAllTopics(Call call) {
        return tryCatchUp(call)
                .thenCompose(isCaughtUp -> isCaughtUp
                        ? CompletableFuture.completedFuture(true)
                        : broker.refusals()
                                .catchUp()
                                .handleAsync(
                                        (done, failure) -> failure == null
                                                && isInformed()
                                                && !broker.refusals().lacksTopics(),
                                        call.worker()));
    }

    private List<String> leadersWithoutListener() {
        List<String> listening =
                directory.others().stream().map(Listener::nodeId).toList();
        return broker.leaderships().stream()
                .map(Leadership::otherLeader)
                .flatMap(Optional::stream)
                .map(NodeAddresses::nodeId)
                .distinct()
                .filter(leader -> !listening.contains(leader))
                .map(leader ->
                        "node '%s' leads a shard but offers no Kafka listener, so Kafka clients cannot use that shard; set mq.kafka.addr on every node"
                                .formatted(leader))
                .toList();
    }

    @Override
    public void close() {
        directory.advertise(Optional.empty());
    }
}
