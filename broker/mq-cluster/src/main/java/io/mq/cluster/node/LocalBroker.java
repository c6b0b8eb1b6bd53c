package io.mq.cluster.node;

import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.broker.group.IdleGroups;
import io.mq.core.file.FsyncLatency;
import io.mq.core.overview.NodeReport;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the cluster knows of this node's broker, which provides its parts as it starts. Thread-safe. */
final class LocalBroker {

    private final BooleanSupplier isApplicationStarted;

    /** Null until the broker serves. */
    private volatile BrokerStatus status;

    private volatile Supplier<NodeReport> report = () -> new NodeReport(Map.of(), Map.of());
    private volatile Optional<ClientRegistry> clients = Optional.empty();
    private volatile Optional<IdleGroups> idleGroups = Optional.empty();

    LocalBroker(BooleanSupplier isApplicationStarted) {
        this.isApplicationStarted = isApplicationStarted;
    }

    void serving(BrokerStatus serving, Supplier<NodeReport> reporting) {
        status = serving;
        report = reporting;
    }

    void share(ClientRegistry registry) {
        clients = Optional.of(registry);
    }

    void share(IdleGroups groups) {
        idleGroups = Optional.of(groups);
    }

    Optional<BrokerStatus> status() {
        return Optional.ofNullable(status);
    }

    /**
     * Returns whether the node has started, accepts publishes and can read its stored messages. Damage that all replicas
     * share does not count, because no node would then be eligible to lead or to replace a voter.
     */
    boolean canServe() {
        boolean isStarted = status != null && status.hasCurrentLevel() && isApplicationStarted.getAsBoolean();
        return isStarted
                && !status.isDiskFull()
                && !status.hasRepairableDamage()
                && status.encryption().isReadable();
    }

    boolean isDiskFull() {
        return status != null && status.isDiskFull();
    }

    FsyncLatency fsyncLatency() {
        return status == null ? FsyncLatency.NONE : status.fsyncLatency();
    }

    NodeReport report() {
        return report.get();
    }

    ClientRegistry clients() throws IOException {
        return clients.orElseThrow(() -> new IOException("the node is starting"));
    }

    IdleGroups idleGroups() throws IOException {
        return idleGroups.orElseThrow(() -> new IOException("the node is starting"));
    }
}
