package io.mq.ejb.monitoring;

import io.mq.core.broker.Broker;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.error.StartupReport;
import io.mq.core.message.topic.Topic;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.SignInMetrics;
import io.mq.core.session.quota.Account;
import io.mq.core.session.quota.Usage;
import io.mq.core.tls.NodeTls;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmCompilationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryPoolAllocationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmNativeMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Records Prometheus metrics for broker events as they happen. {@link StatusCollector} provides the metrics that are
 * read at scrape time.
 */
public final class BrokerMetrics implements BrokerListener {

    private static final double NANOS_PER_SECOND = 1e9;

    /** Histogram buckets for fsync latency, ranging from a fast disk to a failing disk. */
    private static final double[] FSYNC_SECONDS = {
        0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5
    };

    private static final double[] DELIVERY_SECONDS = {0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 10, 60, 600
    };

    private static final double[] CHECKPOINT_SECONDS = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30};

    private final PrometheusRegistry registry = new PrometheusRegistry();

    private final Histogram publishSeconds = histogram(
            "mq_publish", "Time from a message's arrival at the broker to its acknowledgement.", FSYNC_SECONDS);

    private final Histogram deliverySeconds =
            histogram("mq_delivery", "Age of the oldest message in each delivery to a consumer.", DELIVERY_SECONDS);

    private final Histogram fsyncSeconds =
            histogram("mq_journal_force", "Fsync time of one group commit of the journal.", FSYNC_SECONDS);

    private final Histogram commitSeconds = histogram(
            "mq_journal_commit",
            "Time from this node's proposal of a Raft entry until a majority has it on disk.",
            FSYNC_SECONDS);

    private final Histogram checkpointSeconds =
            histogram("mq_checkpoint", "Duration of a checkpoint.", CHECKPOINT_SECONDS);

    private final Counter journalCommands = counter("mq_journal_commands", "Commands made durable.");

    private final Counter journalBytes = counter("mq_journal_bytes", "Bytes written to the journal.");

    private final Counter placedBytes = counter(
            "mq_journal_placed_bytes",
            "Bytes of large batches fsynced directly to their segments instead of the journal.");

    private final Counter directBytes = counter("mq_storage_direct_bytes", "Bytes written with direct I/O.");

    private final Counter leasedWithAppend =
            counter("mq_queue_leased_with_append", "Messages leased without waiting for their append.");

    private final Counter releasedUndelivered =
            counter("mq_queue_released_undelivered", "Leased messages released before they were sent.");

    public BrokerMetrics() {
        JvmThreadsMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmClassLoadingMetrics.builder().register(registry);
        JvmCompilationMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmNativeMemoryMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        ProcessMetrics.builder().register(registry);
        if (StartupReport.hasLauncher()) {
            // This adds a GC listener that cannot be removed, and would keep an undeployed mq in memory.
            JvmMemoryPoolAllocationMetrics.builder().register(registry);
        }
    }

    /** No metric has exemplars, because sampling them starts a thread that cannot be stopped. */
    private Histogram histogram(String name, String help, double[] bounds) {
        return Histogram.builder()
                .name(name)
                .unit(Unit.SECONDS)
                .help(help)
                .classicOnly()
                .withoutExemplars()
                .classicUpperBounds(bounds)
                .register(registry);
    }

    private Counter counter(String name, String help) {
        return Counter.builder().name(name).help(help).withoutExemplars().register(registry);
    }

    /** Registers the metrics that are read from the broker's status at scrape time. */
    public void addStatusOf(Broker broker) {
        registry.register(new StatusCollector(broker));
    }

    /**
     * Registers the certificates' expiry and renewal times. {@link ClusterMetricSnapshots} reports the expiry of the cluster
     * certificate.
     */
    public void addCertificatesOf(NodeTls tls) {
        tls.forClients().ifPresent(certificates -> {
            timestamp(
                    "mq_certificate_expiry_timestamp_seconds",
                    "Expiry time of the server certificate.",
                    certificates::expiresAt);
            timestamp(
                    "mq_certificate_renewal_due_timestamp_seconds",
                    "Time at which the server certificate is due for renewal.",
                    certificates::renewalDue);
        });
        tls.forNodes()
                .ifPresent(certificates -> timestamp(
                        "mq_cluster_certificate_renewal_due_timestamp_seconds",
                        "Time at which this node's cluster certificate is due for renewal.",
                        certificates::renewalDue));
    }

    private void timestamp(String name, String help, Supplier<Instant> time) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge -> gauge.call((double) time.get().getEpochSecond()))
                .register(registry);
    }

    /** Registers the authentication, authorization and per-user traffic metrics. */
    public void addSignInsOf(Sessions sessions) {
        SignInMetrics statistics = sessions.metrics();
        counter(
                "mq_anonymous_calls",
                "Calls without credentials while sign-in is optional.",
                statistics::anonymousCalls);
        counter("mq_failed_sign_ins", "Calls whose credentials were rejected.", statistics::failures);
        counter("mq_refused_operations", "Operations denied by access control.", statistics::refusals);
        perUser(
                "mq_user_published_bytes",
                "Bytes that a user has published to this node.",
                sessions,
                Account::published);
        perUser("mq_user_consumed_bytes", "Bytes that a user has read from this node.", sessions, Account::consumed);
    }

    public void addLostAuditEvents(LongSupplier lost) {
        counter("mq_audit_lost_events", "Audit events that were lost before they could be written.", lost);
    }

    private void perUser(String name, String help, Sessions sessions, Function<Account, Usage> usage) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("user")
                .callback(counter -> sessions.accounts()
                        .forEach(account ->
                                counter.call((double) usage.apply(account).bytes(), account.user())))
                .register(registry);
    }

    private void counter(String name, String help, LongSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(counter -> counter.call((double) value.getAsLong()))
                .register(registry);
    }

    public PrometheusRegistry registry() {
        return registry;
    }

    @Override
    public void published(int messages, int bytes, long nanos) {
        publishSeconds.observe(nanos / NANOS_PER_SECOND);
    }

    @Override
    public void delivered(Topic topic, int messages, long bytes, long delayMillis) {
        deliverySeconds.observe(delayMillis / 1000.0);
    }

    @Override
    public void leasedWithAppend(long messages) {
        leasedWithAppend.inc(messages);
    }

    @Override
    public void releasedUndelivered(long messages) {
        releasedUndelivered.inc(messages);
    }

    @Override
    public void groupCommitSynced(int commands, int bytes, long placed, long forceNanos) {
        fsyncSeconds.observe(forceNanos / NANOS_PER_SECOND);
        journalCommands.inc(commands);
        journalBytes.inc(bytes);
        placedBytes.inc(placed);
    }

    public void wroteWithDirectIo(int bytes) {
        directBytes.inc(bytes);
    }

    @Override
    public void entryApplied(int commands, int bytes) {
        journalCommands.inc(commands);
        journalBytes.inc(bytes);
    }

    @Override
    public void entryCommitted(long nanos) {
        commitSeconds.observe(nanos / NANOS_PER_SECOND);
    }

    @Override
    public void checkpointed(long nanos) {
        checkpointSeconds.observe(nanos / NANOS_PER_SECOND);
    }
}
