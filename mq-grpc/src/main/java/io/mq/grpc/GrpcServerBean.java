package io.mq.grpc;

import io.mq.core.broker.Broker;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.config.Configuration;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupReport;
import io.mq.core.session.Sessions;
import io.mq.core.tls.NodeTls;
import io.mq.grpc.transport.GrpcConfig;
import io.netty.util.NetUtil;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.stream.Collectors;

/**
 * Starts the gRPC server with the application, and stops it before the broker stops. Injecting the broker starts it
 * first, and Payara stops singletons in the reverse order. {@code @DependsOn} cannot express this, because the broker's
 * bean has different names in the EAR and in the WAR.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionManagement(TransactionManagementType.BEAN)
public class GrpcServerBean {

    @Inject
    private Broker broker;

    @Inject
    private Sessions sessions;

    @Inject
    private Configuration configuration;

    @Inject
    private NodeTls tls;

    private GrpcServer server;

    @PostConstruct
    void start() {
        try {
            server = GrpcServer.start(GrpcConfig.from(configuration), broker, sessions, tls);
        } catch (StartupException e) {
            StartupReport.failed(e);
            throw e;
        }
        broker.status().setGrpcAddresses(server.addresses());
        if (broker.status().cluster().isPresent()) {
            var _ = server.loadForwardingClasses();
        }
        StartupReport.started(
                "grpc",
                server.addresses().stream().map(NetUtil::toSocketAddressString).collect(Collectors.joining(", ")));
    }

    public void onShutdown(@Observes ShutdownStarted event) {
        stop();
    }

    @PreDestroy
    void stop() {
        if (server != null) {
            broker.status().announceShutdown();
            server.close();
            server = null;
        }
        if (!StartupReport.hasLauncher()) {
            prepareNettyFinalizer();
        }
    }

    /** Netty frees its direct memory in a finalizer, which can load no class once the server has undeployed mq. */
    private static void prepareNettyFinalizer() {
        try {
            Class.forName("io.netty.buffer.FreeChunkEvent");
        } catch (ClassNotFoundException | LinkageError e) {
            // Netty needs this class only if the JVM has Flight Recorder.
        }
    }
}
