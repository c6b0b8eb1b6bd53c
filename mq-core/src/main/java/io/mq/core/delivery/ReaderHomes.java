package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import java.util.Optional;

/**
 * Which readers this node serves. In a cluster, one node alone is to know the members of a group.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
@FunctionalInterface
public interface ReaderHomes {

    /** Why a reader has to go elsewhere; empty where it is served here. */
    Optional<BrokerException> refusal(SubscribeRequest request);
}
