package io.mq.system;

import io.mq.cluster.node.ClusterIdentity;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.SignInGuard;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.session.Audit;
import io.mq.core.session.ExternalUsers;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.tls.NodeTls;
import io.mq.ejb.derby.DerbyCheckpointStore;
import io.mq.ejb.monitoring.BrokerMetrics;
import io.mq.grpc.GrpcServer;
import io.mq.grpc.transport.GrpcConfig;
import io.mq.testkit.process.ServerOptions;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * A single node in the test's JVM: the broker, Derby and gRPC, without Payara. It opens the same data directories as a
 * server, for a fraction of the CPU time. A test that needs REST, TLS, the launcher, a kill or a limited heap must start
 * a server instead.
 */
public final class InProcessNode implements Closeable {

    /** The heap size for the memory budget, which is that of the tests' servers. */
    private static final long HEAP_BYTES = 256L << 20;

    private final Broker broker;
    private final BrokerMetrics metrics;
    private final GrpcServer grpc;

    private InProcessNode(Broker broker, BrokerMetrics metrics, GrpcServer grpc) {
        this.broker = broker;
        this.metrics = metrics;
        this.grpc = grpc;
    }

    /** Starts a node with a server's data directory and settings. Arguments and JVM options do not apply. */
    public static InProcessNode start(ServerOptions options) throws IOException {
        return start(options.dataDirectory(), options.settings());
    }

    static InProcessNode start(Path dataDirectory, Map<String, String> settings) throws IOException {
        Configuration configuration = configuration(dataDirectory, settings);
        BrokerMetrics metrics = new BrokerMetrics();
        BrokerPlatform platform = BrokerPlatform.real(metrics);
        SignInGuard.check(platform.disk(), configuration);
        ClusterIdentity.requireNone(platform.disk(), dataDirectory);
        Broker broker =
                Broker.open(BrokerConfig.from(configuration, HEAP_BYTES), platform, DerbyCheckpointStore.withoutLog());
        metrics.addStatusOf(broker);
        Sessions sessions = new Sessions(
                broker,
                SessionConfig.from(configuration),
                chain -> false,
                ExternalUsers.NONE,
                Audit.NONE,
                SessionPlatform.real());
        GrpcServer grpc = GrpcServer.start(GrpcConfig.from(configuration), broker, sessions, NodeTls.NONE);
        broker.status().setGrpcAddresses(grpc.addresses());
        return new InProcessNode(broker, metrics, grpc);
    }

    private static Configuration configuration(Path dataDirectory, Map<String, String> settings) throws IOException {
        Properties all = new Properties();
        String file = settings.get(NodeSettings.CONFIG.key());
        if (file != null) {
            try (Reader in = Files.newBufferedReader(Path.of(file))) {
                all.load(in);
            }
        }
        settings.forEach(all::setProperty);
        all.setProperty(NodeSettings.DATA_DIR.key(), dataDirectory.toString());
        all.setProperty(NodeSettings.ADDR.key(), "127.0.0.1:0");
        return Configuration.read(all.stringPropertyNames(), key -> Optional.ofNullable(all.getProperty(key)));
    }

    public String grpcAddress() {
        return "127.0.0.1:" + grpc.addresses().get(0).getPort();
    }

    /** Returns the page that a server has at {@code /metrics}. */
    String metrics() throws IOException {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(page, metrics.registry().scrape());
        return page.toString(StandardCharsets.UTF_8);
    }

    /** Stops the node gracefully. */
    @Override
    public void close() throws IOException {
        grpc.close();
        broker.close();
    }
}
