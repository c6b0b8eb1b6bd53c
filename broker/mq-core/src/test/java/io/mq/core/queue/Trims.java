package io.mq.core.queue;

import io.mq.core.broker.Broker;
import io.mq.core.delivery.StartPosition;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.queue.maintenance.Purged;
import java.util.Optional;
import java.util.OptionalInt;

/** Trims topics for tests. */
public final class Trims {

    public static final PurgeOptions NOW = new PurgeOptions(false, Optional.empty());
    public static final PurgeOptions DRY_RUN = new PurgeOptions(true, Optional.empty());

    private Trims() {}

    public static Purged trim(Broker broker, String topic, long before) {
        return trim(broker, topic, new StartPosition.AtOffset(before), NOW);
    }

    public static Purged trim(Broker broker, String topic, StartPosition before, PurgeOptions options) {
        return broker.queues()
                .purges()
                .trim(topic, OptionalInt.empty(), before, options)
                .join();
    }
}
