package io.mq.ejb.monitoring;

import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterStatistics;
import io.mq.core.cluster.ClusterStatistics.Shard;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** Converts a node's cluster statistics to Prometheus metrics. */
final class ClusterMetricSnapshots {

    private ClusterMetricSnapshots() {}

    static void add(ClusterStatistics cluster, List<MetricSnapshot> all) {
        List<Shard> shards = cluster.shards();
        all.add(StatusCollector.gauge(
                "mq_cluster_nodes", "Reachable nodes, including this node.", cluster.presentNodes()));
        all.add(StatusCollector.gauge(
                "mq_cluster_rolled_back",
                "1 while this node rejoins after a rollback of its data directory.",
                cluster.isRolledBack() ? 1 : 0));
        all.add(StatusCollector.gauge(
                "mq_cluster_possible_losses",
                "Reports that a replica has committed entries which others lack.",
                cluster.possibleLosses()));
        cluster.certificateEnd()
                .ifPresent(end -> all.add(StatusCollector.gauge(
                        "mq_cluster_certificate_expiry_timestamp_seconds",
                        "Expiry time of this node's cluster certificate, in seconds since 1970.",
                        (double) end.getEpochSecond())));
        all.add(gauge(
                "mq_shard_leader",
                "1 if this node leads the shard.",
                shards,
                shard -> shard.role() == Role.LEADER ? 1 : 0));
        all.add(roles(shards));
        all.add(gauge("mq_shard_term", "The Raft term of this node's replica.", shards, Shard::term));
        all.add(lags(shards));
        all.add(gauge(
                "mq_shard_failing_voters",
                "Voters that do not replicate. Reported by the leader.",
                shards,
                Shard::failingVoters));
        all.add(gauge(
                "mq_shard_quorum_lost",
                "1 if this node leads the shard, but no majority of the voters stores new entries.",
                shards,
                shard -> shard.isQuorumLost() ? 1 : 0));
        all.add(gauge(
                "mq_shard_checksum_confirmed_index",
                "The last Raft index at which this replica's checksum matched a majority.",
                shards,
                Shard::confirmedIndex));
        all.add(gauge(
                "mq_shard_checksum_mismatch_index",
                "The Raft index at which this replica differs from another and no majority agrees with it; 0 if there is none.",
                shards,
                Shard::mismatchIndex));
        all.add(counter(
                "mq_shard_elections",
                "New Raft terms, from elections and leadership transfers.",
                shards,
                Shard::elections));
        all.add(counter(
                "mq_shard_snapshots_received",
                "Snapshots fetched from other nodes.",
                shards,
                Shard::snapshotsReceived));
        all.add(counter("mq_shard_snapshots_failed", "Failed snapshot fetches.", shards, Shard::snapshotsFailed));
        all.add(counter(
                "mq_shard_snapshot_received_bytes",
                "Bytes of snapshots fetched from other nodes.",
                shards,
                Shard::snapshotBytesReceived));
        all.add(counter(
                "mq_shard_snapshot_sent_bytes",
                "Bytes of snapshots sent to other nodes.",
                shards,
                Shard::snapshotBytesSent));
    }

    private static GaugeSnapshot roles(List<Shard> shards) {
        GaugeSnapshot.Builder roles =
                GaugeSnapshot.builder().name("mq_shard_role").help("1 for the current role of this node's replica.");
        for (Shard shard : shards) {
            for (Role role : Role.values()) {
                Labels labels =
                        Labels.of("shard", shard.name(), "role", role.name().toLowerCase(Locale.ROOT));
                roles.dataPoint(StatusCollector.point(labels, shard.role() == role ? 1 : 0));
            }
        }
        return roles.build();
    }

    private static GaugeSnapshot lags(List<Shard> shards) {
        GaugeSnapshot.Builder lags = GaugeSnapshot.builder()
                .name("mq_shard_lag_entries")
                .help("Raft log entries that a follower is not known to have. Reported by the leader.");
        for (Shard shard : shards) {
            shard.lagEntries()
                    .forEach((node, lag) -> lags.dataPoint(
                            StatusCollector.point(Labels.of("shard", shard.name(), "node", node), lag.doubleValue())));
        }
        return lags.build();
    }

    private static GaugeSnapshot gauge(String name, String help, List<Shard> shards, ToLongFunction<Shard> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        shards.forEach(
                shard -> gauge.dataPoint(StatusCollector.point(labelsOf(shard), (double) value.applyAsLong(shard))));
        return gauge.build();
    }

    private static CounterSnapshot counter(String name, String help, List<Shard> shards, ToLongFunction<Shard> value) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder().name(name).help(help + " Counted since the node started.");
        shards.forEach(shard -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labelsOf(shard))
                .value((double) value.applyAsLong(shard))
                .build()));
        return counter.build();
    }

    private static Labels labelsOf(Shard shard) {
        return Labels.of("shard", shard.name());
    }
}
