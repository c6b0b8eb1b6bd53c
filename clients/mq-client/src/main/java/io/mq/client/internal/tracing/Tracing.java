package io.mq.client.internal.tracing;

import io.mq.batch.Record;
import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumerConfig;
import io.mq.client.LeasedMessage;
import io.mq.client.MessageListener;
import io.mq.client.QueueListener;
import io.mq.client.SettlementListener;
import io.mq.client.TopicPartition;
import io.mq.client.WorkerConfig;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The client's operations that can be traced. The default methods trace nothing.
 *
 * <p>Thread-safe.
 */
public interface Tracing {

    Tracing OFF = new Tracing() {};

    /** The listeners that a queue worker calls. */
    record WorkerListeners(QueueListener messages, SettlementListener settlements) {}

    /** Returns tracing that starts once a global instance is set, or {@link #OFF} if the API is absent. */
    static Tracing global() {
        return findApi().isPresent() ? OpenTelemetryTracing.ofGlobal() : OFF;
    }

    /**
     * Returns tracing with the application's instance.
     *
     * @throws IllegalArgumentException if the argument is not an {@code OpenTelemetry}
     */
    static Tracing of(Object openTelemetry) {
        if (findApi().filter(api -> api.isInstance(openTelemetry)).isEmpty()) {
            throw new IllegalArgumentException(
                    "found a %s, expected an io.opentelemetry.api.OpenTelemetry; if it is one, make sure that mq-client and the application load the same opentelemetry-api jar"
                            .formatted(openTelemetry.getClass().getName()));
        }
        return OpenTelemetryTracing.ofInstance(openTelemetry);
    }

    private static Optional<Class<?>> findApi() {
        try {
            return Optional.of(
                    Class.forName("io.opentelemetry.api.OpenTelemetry", false, Tracing.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Starts the span for sending a record. Returns null if tracing is off. */
    default SendSpan startSend(String operation, String topic, Record record) {
        return null;
    }

    /** Runs a poll and returns its result. */
    default List<ConsumedBatch> poll(ConsumerConfig config, Supplier<List<ConsumedBatch>> poll) {
        return poll.get();
    }

    /** Records that a receiver has returned a message. */
    default void received(String group, LeasedMessage message) {}

    /** Runs the call that commits or prepares a transaction. */
    default void transaction(String operation, Runnable call) {
        call.run();
    }

    /** Traces a commit until its outcome is known. */
    default void commit(ConsumerConfig config, Set<TopicPartition> partitions, CompletableFuture<Void> outcome) {}

    /** Returns the listener to call instead of the application's. */
    default MessageListener wrap(ConsumerConfig config, MessageListener listener) {
        return listener;
    }

    /** Returns the listeners to call instead of the application's. */
    default WorkerListeners wrap(WorkerConfig config, QueueListener listener) {
        return new WorkerListeners(listener, config.settlementListener());
    }
}
