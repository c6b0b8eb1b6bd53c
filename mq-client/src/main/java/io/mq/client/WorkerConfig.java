package io.mq.client;

import static io.mq.client.Arguments.require;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a {@link QueueWorker} is to do. Immutable.
 *
 * @param group a queue group; one that is not there is created
 * @param consumerId who holds the messages, in explanations; empty for a name that the server gives
 * @param start where a group begins that comes to the topic for the first time
 * @param concurrency how many messages the listener works on at once
 * @param prefetch how many messages the worker holds, those at work included; at least {@code concurrency}
 * @param lease 100 ms to 12 h; empty for the group's
 * @param keyRuns whether several messages of a key may come at once. Without it, each waits until the one before is
 *     settled on the server.
 */
public record WorkerConfig(
        String group,
        String topic,
        Optional<String> consumerId,
        StartFrom start,
        int concurrency,
        int prefetch,
        Optional<Duration> lease,
        boolean keyRuns,
        SettlementListener settlementListener) {

    /** Keeps a thread busy while settlements are on their way, and keeps little from other workers. */
    private static final int PREFETCH_PER_THREAD = 10;

    public WorkerConfig {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(start, "start");
        Objects.requireNonNull(settlementListener, "settlementListener");
        require(!group.isEmpty(), "the group is empty; a worker needs the name of one");
        require(concurrency > 0, "concurrency is %d, expected 1 or more".formatted(concurrency));
        require(
                prefetch >= concurrency,
                "prefetch is %d, expected at least the concurrency of %d".formatted(prefetch, concurrency));
    }

    /** For a worker of this group in this topic. */
    public static Builder group(String group, String topic) {
        return new Builder(group, topic);
    }

    /** Not thread-safe. */
    public static final class Builder {

        private final String group;
        private final String topic;
        private Optional<String> consumerId = Optional.empty();
        private StartFrom start = StartFrom.earliest();
        private int concurrency = 1;
        private OptionalInt prefetch = OptionalInt.empty();
        private Optional<Duration> lease = Optional.empty();
        private boolean keyRuns = true;
        private SettlementListener settlementListener = (message, state, failure) -> {};

        private Builder(String group, String topic) {
            this.group = group;
            this.topic = topic;
        }

        /** Default: one that the server gives. */
        public Builder consumerId(String id) {
            consumerId = Optional.of(id);
            return this;
        }

        /** Default: with the oldest message that is kept. */
        public Builder start(StartFrom from) {
            start = from;
            return this;
        }

        /** Default: 1. */
        public Builder concurrency(int threads) {
            concurrency = threads;
            return this;
        }

        /** Default: ten times the concurrency. */
        public Builder prefetch(int messages) {
            prefetch = OptionalInt.of(messages);
            return this;
        }

        /** Default: the group's. */
        public Builder lease(Duration time) {
            lease = Optional.of(time);
            return this;
        }

        /** Default: true. */
        public Builder keyRuns(boolean allowed) {
            keyRuns = allowed;
            return this;
        }

        public Builder settlementListener(SettlementListener listener) {
            settlementListener = listener;
            return this;
        }

        /** @throws IllegalArgumentException where the values do not fit together */
        public WorkerConfig build() {
            return new WorkerConfig(
                    group,
                    topic,
                    consumerId,
                    start,
                    concurrency,
                    prefetch.orElse(PREFETCH_PER_THREAD * concurrency),
                    lease,
                    keyRuns,
                    settlementListener);
        }
    }
}
