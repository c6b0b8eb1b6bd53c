package io.mq.ra;

import io.mq.ra.connection.ConnectionProperties;
import io.mq.ra.connection.ConnectionSettings;
import io.mq.ra.connection.RecoveryXaResource;
import io.mq.ra.inbound.Activation;
import io.mq.ra.inbound.MqActivationSpec;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.ResourceAdapter;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAResource;

/** The adapter. Its properties are the defaults for all of its pools and beans. Thread-safe. */
public final class MqResourceAdapter extends ConnectionProperties implements ResourceAdapter {
    private static final long serialVersionUID = 1;

    private final transient Map<MessageEndpointFactory, Activation> activations = new ConcurrentHashMap<>();

    @Override
    public void start(BootstrapContext context) {}

    @Override
    public void stop() {
        activations.keySet().forEach(this::deactivate);
    }

    @Override
    public void endpointActivation(MessageEndpointFactory endpoints, ActivationSpec spec) throws ResourceException {
        if (!(spec instanceof MqActivationSpec own)) {
            throw new jakarta.resource.NotSupportedException("expected an MqActivationSpec, found " + spec);
        }
        activations.put(endpoints, Activation.start(endpoints, own));
    }

    @Override
    public void endpointDeactivation(MessageEndpointFactory endpoints, ActivationSpec spec) {
        deactivate(endpoints);
    }

    private void deactivate(MessageEndpointFactory endpoints) {
        Optional.ofNullable(activations.remove(endpoints)).ifPresent(Activation::stop);
    }

    @Override
    public XAResource[] getXAResources(ActivationSpec[] specs) throws ResourceException {
        Set<ConnectionSettings> distinct = new LinkedHashSet<>();
        for (ActivationSpec spec : specs) {
            if (spec instanceof MqActivationSpec own) {
                distinct.add(own.settings());
            }
        }
        return distinct.stream().map(RecoveryXaResource::new).toArray(XAResource[]::new);
    }

    // The specification requires this class to declare both methods.
    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
