package io.mq.ejb.startup;

import io.mq.cluster.jgroups.JGroupsPeers;
import io.mq.cluster.node.ClusterConfig;
import io.mq.cluster.node.ClusterIdentity;
import io.mq.cluster.node.ClusterNode;
import io.mq.cluster.ratisfixes.RatisGlobals;
import io.mq.core.access.SignIn;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.Exposure;
import io.mq.core.broker.SignInGuard;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.RecoverySummary;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.ProcessSource;
import io.mq.core.config.StorageSettings;
import io.mq.core.error.Deployment;
import io.mq.core.error.LivenessReport;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.error.StartupReport;
import io.mq.core.file.DiskProbe;
import io.mq.core.file.NioDisk;
import io.mq.core.session.Audit;
import io.mq.core.session.ExternalUsers;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.tls.CertificateWatch;
import io.mq.core.tls.NodeTls;
import io.mq.ejb.audit.AuditFile;
import io.mq.ejb.derby.DerbyCheckpointStore;
import io.mq.ejb.jwt.JwtUsers;
import io.mq.ejb.monitoring.BrokerMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import jakarta.enterprise.concurrent.ContextService;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.security.enterprise.identitystore.IdentityStore;
import jakarta.security.enterprise.identitystore.IdentityStoreHandler;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Creates the broker, provides it for injection, and closes it. Other beans receive the broker itself rather than a
 * proxy, so messages never pass through container locks or transactions.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionManagement(TransactionManagementType.BEAN)
public class BrokerBean {

    private static final Logger LOG = System.getLogger(BrokerBean.class.getName());

    /** Used to look up the application's identity stores, if it has any. */
    @Inject
    @Any
    private Instance<Object> beans;

    private Configuration configuration;
    private NodeTls tls;
    private CertificateWatch certificates;
    private BrokerMetrics metrics;
    private Broker broker;
    private DiskProbe diskProbe;
    private Sessions sessions;
    private Optional<JwtUsers> singleSignOn = Optional.empty();

    /** Null if auditing is disabled. */
    private AuditFile audit;

    /** Null unless this node is part of a cluster. */
    private ClusterNode node;

    @PostConstruct
    void start() {
        Deployment.startTimeoutThread();

        try {
            Config others = ConfigProvider.getConfig();
            configuration =
                    ProcessSource.read(others.getPropertyNames(), key -> others.getOptionalValue(key, String.class));
            LogLevel.set(configuration);
            if (!StartupReport.hasLauncher()) {
                StockServer.requireUrlInCluster(configuration);
            }
            BrokerConfig config = BrokerConfig.from(configuration);
            config.memory().warning().ifPresent(text -> LOG.log(Level.WARNING, text));
            Optional<ClusterConfig> cluster = ClusterConfig.from(configuration);
            tls = NodeTls.from(configuration, cluster.flatMap(ClusterConfig::certificates));
            LOG.log(Level.INFO, tls.description());
            requireNodeCertificates(cluster);
            certificates = CertificateWatch.start(tls);
            singleSignOn = JwtUsers.from(configuration, containerUsers());
            metrics = new BrokerMetrics();
            broker = open(config, cluster);
            diskProbe = broker.status().startDiskProbe(configuration.get(StorageSettings.SLOW_FSYNC));
            broker.status().addProblemSource(tls::problems);
            Exposure.warning(configuration).ifPresent(this::warn);
            if (!StartupReport.hasLauncher()) {
                StockServer.warning(configuration).ifPresent(this::warn);
            }
            metrics.addStatusOf(broker);
            singleSignOn.ifPresent(users -> broker.status().addProblemSource(users::problems));
            sessions = new Sessions(
                    broker,
                    SessionConfig.from(configuration),
                    tls.peers()::isNode,
                    singleSignOn.<ExternalUsers>map(users -> users).orElseGet(this::containerUsers),
                    audit(),
                    SessionPlatform.real());
            FirstAdministrator.create(broker, configuration.get(AccessSettings.FIRST_ADMINISTRATOR_FILE));
            metrics.addSignInsOf(sessions);
            metrics.addCertificatesOf(tls);
            if (configuration.get(NodeSettings.EXIT_ON_FAILURE)) {
                LivenessReport.exitUnless(broker.status()::isLive);
            }
        } catch (RuntimeException | Error e) {
            if (e instanceof StartupException failure) {
                StartupReport.failed(failure);
            }
            // The container does not destroy a bean that failed to start.
            stop();
            throw e;
        }
        report(broker.status());
        tls.forClients().ifPresent(serverCertificates -> StartupReport.started("tls", "true"));
        if (configuration.get(AccessSettings.SIGN_IN) == SignIn.REQUIRED) {
            StartupReport.started("sign-in", "true");
        }
    }

    /**
     * Fails if a cluster has authentication enabled but no node certificates. When a node forwards a call, it includes
     * the caller's user name. The receiving node trusts that name only if the sender has a node certificate.
     */
    private void requireNodeCertificates(Optional<ClusterConfig> cluster) {
        boolean isSigningIn = configuration.get(AccessSettings.SIGN_IN) != SignIn.OFF;
        if (isSigningIn && cluster.isPresent() && tls.forNodes().isEmpty()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "%s=%s needs certificates for the nodes of a cluster: set %s on each node, or create them with 'mq secure'"
                            .formatted(
                                    AccessSettings.SIGN_IN.key(),
                                    configuration
                                            .get(AccessSettings.SIGN_IN)
                                            .name()
                                            .toLowerCase(Locale.ROOT),
                                    ClusterSettings.TLS_KEYSTORE.key()),
                    null);
        }
    }

    /**
     * Returns an authenticator that uses the container's identity stores. Passwords are checked on an mq thread, which
     * has no access to JNDI and CDI. The stores are therefore called through a contextual proxy, which provides both.
     */
    @SuppressWarnings("BanJNDI") // The JNDI name is constant. Injecting ContextService would start it even if unused.
    private ExternalUsers containerUsers() {
        // Look for an IdentityStore rather than an IdentityStoreHandler, because the container always provides a
        // handler.
        if (beans.select(IdentityStore.class).isUnsatisfied()) {
            return ExternalUsers.NONE;
        }
        try {
            ContextService context = InitialContext.doLookup("java:comp/DefaultContextService");
            IdentityStoreHandler handler = beans.select(IdentityStoreHandler.class, Default.Literal.INSTANCE)
                    .get();
            return new ContainerUsers(
                    context.createContextualProxy(handler, IdentityStoreHandler.class), InstantSource.system());
        } catch (NamingException e) {
            throw new IllegalStateException("the container has no default ContextService", e);
        }
    }

    private Audit audit() {
        long bytesMax = configuration.get(AccessSettings.AUDIT_BYTES);
        if (bytesMax == 0 || configuration.get(AccessSettings.SIGN_IN) == SignIn.OFF) {
            return Audit.NONE;
        }
        Path directory = broker.status().dataDirectory().resolve("audit");
        try {
            audit = AuditFile.open(directory, bytesMax);
            return audit;
        } catch (IOException e) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "cannot write the audit log in %s: %s; free disk space there, or set %s=0"
                            .formatted(directory, e.getMessage(), AccessSettings.AUDIT_BYTES.key()),
                    e);
        }
    }

    private Broker open(BrokerConfig config, Optional<ClusterConfig> cluster) {
        NioDisk disk = configuration.get(StorageSettings.DIRECT_IO)
                ? NioDisk.withDirectIo(metrics::wroteWithDirectIo)
                : new NioDisk();
        BrokerPlatform platform = BrokerPlatform.real(disk, metrics);
        SignInGuard.check(platform.disk(), configuration);
        if (cluster.isEmpty()) {
            ClusterIdentity.requireNone(platform.disk(), config.dataDirectory());
            return Broker.open(config, platform, DerbyCheckpointStore::open);
        }
        node = new ClusterNode(cluster.get(), JGroupsPeers::connect);
        return Broker.open(config, platform, DerbyCheckpointStore::open, node);
    }

    private void warn(String text) {
        LOG.log(Level.WARNING, text);
        broker.status().warn(text);
    }

    private static void report(BrokerStatus status) {
        RecoverySummary recovery = status.recovery();
        StartupReport.started("node", status.nodeId());
        StartupReport.started("data", status.dataDirectory().toString());
        StartupReport.started(
                "recovery",
                "%,d commands replayed from %,d bytes of journal in %d ms"
                        .formatted(recovery.commands(), recovery.bytes(), recovery.nanos() / 1_000_000));
    }

    @Produces
    public Broker broker() {
        return broker;
    }

    @Produces
    public Sessions sessions() {
        return sessions;
    }

    @Produces
    public Configuration configuration() {
        return configuration;
    }

    @Produces
    public NodeTls tls() {
        return tls;
    }

    @Produces
    public PrometheusRegistry metricsRegistry() {
        return metrics.registry();
    }

    @PreDestroy
    void stop() {
        Stream.<AutoCloseable>of(diskProbe, broker, audit, node, certificates, singleSignOn.orElse(null))
                .filter(Objects::nonNull)
                .forEach(BrokerBean::close);
        if (StartupReport.hasLauncher()) {
            // The process is about to exit.
            return;
        }
        close(DerbyCheckpointStore::stopEngine);
        if (node != null) {
            close(RatisGlobals::stopThreads);
        }
        ThreadLocals.removeValuesOf(Broker.class.getClassLoader());
    }

    /**
     * Closes one component and logs any failure, so that the others are still closed. Acknowledged data is safe even if
     * closing fails.
     */
    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.log(Level.ERROR, "The broker did not close properly; it will recover at the next start", e);
        }
    }
}
