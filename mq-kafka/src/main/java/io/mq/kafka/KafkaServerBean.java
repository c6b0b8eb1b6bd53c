package io.mq.kafka;

import io.mq.core.broker.Broker;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.error.StartupReport;
import io.mq.core.session.Sessions;
import io.mq.core.tls.NodeTls;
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

/**
 * Starts the Kafka listener with the application if {@code mq.kafka.addr} is set, and otherwise loads none of Kafka's
 * classes. Injecting the broker starts it first, and makes it stop last.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionManagement(TransactionManagementType.BEAN)
public class KafkaServerBean {

    @Inject
    private Configuration configuration;

    @Inject
    private NodeTls tls;

    @Inject
    private Sessions sessions;

    @Inject
    private Broker broker;

    /** Null unless the listener is running. */
    private KafkaServer server;

    @PostConstruct
    void start() {
        if (configuration.get(KafkaSettings.ADDR).isEmpty()) {
            return;
        }
        try {
            server = KafkaServer.start(configuration, broker, sessions, tls);
        } catch (StartupException e) {
            throw reported(e);
        } catch (LinkageError e) {
            throw reported(new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "the Kafka listener cannot load its libraries: %s; remove any other version of kafka-clients from the server's libraries"
                            .formatted(e),
                    e));
        }
        StartupReport.started("kafka", NetUtil.toSocketAddressString(server.address()));
    }

    private static StartupException reported(StartupException failure) {
        StartupReport.failed(failure);
        return failure;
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
    }
}
