package io.mq.bench.features;

import java.util.Set;

/**
 * An operation whose cost is measured at a usual size, and at ten times that size.
 *
 * @param operation what the costs are divided by
 * @param size the usual size
 * @param dimension what the size counts
 */
record Scenario(String name, String operation, int size, String dimension, Set<Api> apis, Body body, Needs needs) {

    /** Prepares, measures and verifies. It must throw unless the measured operations had their effect. */
    @FunctionalInterface
    interface Body {
        void run(Trial trial) throws Exception;
    }

    /** What must exist before the body runs. */
    enum Needs {
        NOTHING,
        /** As many idle queues as the size. */
        IDLE_QUEUES,
        /** A server with {@link Scenarios#storageSettings}. */
        STORAGE_SETTINGS
    }
}
