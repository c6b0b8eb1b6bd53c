package io.mq.ra.inbound;

import io.mq.ra.connection.ConnectionSettings;
import io.mq.ra.connection.OutageLogger;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Logger;

/** The workers of one deployed bean. */
public final class Activation {
    /** How long a deployment waits for the broker to check the configuration and create the subscription. */
    private static final long FIRST_ATTEMPT_SECONDS = 5;

    /** How long an undeployment waits for running deliveries. Payara's own limit is the same. */
    private static final long STOP_SECONDS = 30;

    private static final Logger LOG = Logger.getLogger(Activation.class.getName());

    private final ConnectionSettings settings;
    private final List<Worker> workers = new ArrayList<>();

    private Activation(ConnectionSettings settings) {
        this.settings = settings;
    }

    /**
     * Starts delivering. If the broker is down, the workers connect when it returns.
     *
     * @throws InvalidPropertyException if the bean could never receive with this configuration
     */
    public static Activation start(MessageEndpointFactory endpoints, MqActivationSpec spec) throws ResourceException {
        spec.validate();
        ConsumerDefinition definition = ConsumerDefinition.of(spec, endpoints);
        Activation activation = new Activation(spec.settings());
        OutageLogger outage = new OutageLogger("delivery from %s at %s to %s"
                .formatted(definition.destination(), activation.settings, endpoints.getActivationName()));
        for (int i = 0; i < spec.getMaxSession(); i++) {
            Worker worker = new Worker(endpoints, activation.settings, definition, outage, i);
            activation.workers.add(worker);
            worker.start();
            if (i == 0) {
                activation.awaitFirstAttempt(worker);
            }
        }
        return activation;
    }

    private void awaitFirstAttempt(Worker worker) throws ResourceException {
        try {
            worker.firstAttempt().get(FIRST_ATTEMPT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InvalidSelectorException
                    || e.getCause() instanceof InvalidDestinationException) {
                stop();
                throw new InvalidPropertyException(e.getCause().getMessage(), e.getCause());
            }
        } catch (TimeoutException e) {
            LOG.info("mq at %s has not answered yet; the deployment continues".formatted(settings));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets running deliveries finish, and returns all other messages to the broker. */
    public void stop() {
        workers.forEach(Worker::stop);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        try {
            for (Worker worker : workers) {
                if (!worker.awaitEnd(deadline - System.nanoTime())) {
                    LOG.warning("%s is still delivering a message, and will end afterwards".formatted(worker));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
