package io.mq.web.resource;

import io.mq.core.broker.Broker;
import io.mq.core.error.BrokerException;
import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.ext.Provider;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements {@link CaughtUp}. */
@Provider
@CaughtUp
public class CaughtUpFilter implements ContainerRequestFilter {

    private static final long TIMEOUT_SECONDS = 5;

    @Inject
    private Broker broker;

    @Override
    public void filter(ContainerRequestContext request) {
        try {
            broker.caughtUp().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof BrokerException refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw BrokerException.notLeading("the cluster cannot reach consensus at the moment; retry");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw BrokerException.shuttingDown("retry on another node, or on this node after it restarts");
        }
    }
}
