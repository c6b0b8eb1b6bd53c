package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import java.util.Optional;

/**
 * Decides whether this node serves a subscription. In a cluster, all members of a group must join at the same node, the
 * group coordinator.
 *
 * <p>Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface SubscriptionAdmission {

    /** Returns the error that redirects the subscriber to another node, or empty if this node serves it. */
    Optional<BrokerException> refusal(SubscribeRequest request);
}
