package io.mq.ejb.monitoring;

import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerHealth;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.error.StartupReport;
import jakarta.ejb.EJBException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.util.function.Predicate;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/** Implements {@code /health/live}, {@code /health/ready} and {@code /health/started}. */
@ApplicationScoped
public class HealthChecks {

    private static final String NAME = "mq-broker";

    /** Resolves the broker lazily, because the container discovers and calls the checks before the broker exists. */
    @Inject
    private Provider<Broker> provider;

    private volatile Broker broker;

    /** Reports DOWN if the node can recover only through a restart. */
    @Produces
    @Liveness
    HealthCheck live() {
        return () -> answer(BrokerHealth::isLive);
    }

    /** Reports DOWN while the node cannot accept or deliver messages. */
    @Produces
    @Readiness
    HealthCheck ready() {
        return () -> answer(BrokerHealth::isReady);
    }

    /** Reports UP as soon as the broker has been created. */
    @Produces
    @Startup
    HealthCheck started() {
        return () -> answer(health -> true);
    }

    private HealthCheckResponse answer(Predicate<BrokerHealth> isUp) {
        try {
            BrokerStatus status = broker().status();
            return mayShowDetails()
                    ? answer(isUp, status)
                    : HealthCheckResponse.named(NAME)
                            .status(isUp.test(status.health()))
                            .build();
        } catch (ContextNotActiveException e) {
            // Payara keeps the checks of a failed deployment. They must not fail the health of the whole server.
            return HealthCheckResponse.up("mq-undeployed");
        } catch (EJBException e) {
            return HealthCheckResponse.named(NAME)
                    .down()
                    .withData("problems", "this node is starting or stopping")
                    .build();
        }
    }

    private static HealthCheckResponse answer(Predicate<BrokerHealth> isUp, BrokerStatus status) {
        BrokerHealth health = status.health();
        HealthCheckResponseBuilder response = HealthCheckResponse.named(NAME)
                .status(isUp.test(health))
                .withData("node", status.nodeId())
                .withData("problems", String.join("; ", health.problems()));
        return status.warnings().isEmpty()
                ? response.build()
                : response.withData("warnings", String.join("; ", status.warnings()))
                        .build();
    }

    /** A stock server serves {@code /health} itself, so mq cannot check the caller there. */
    private static boolean mayShowDetails() {
        return StartupReport.hasLauncher();
    }

    /** @throws EJBException if the broker has not been created yet */
    private Broker broker() {
        if (broker == null) {
            broker = provider.get();
        }
        return broker;
    }
}
