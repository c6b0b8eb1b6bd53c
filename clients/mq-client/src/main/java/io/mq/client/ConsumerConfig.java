package io.mq.client;

import static io.mq.client.internal.support.Arguments.require;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The configuration of a {@link Consumer}. Create one with {@link #group(String, String...)} or {@link #alone}.
 * Immutable.
 *
 * @param topics the topics to read, at least one
 * @param group the consumer group, whose members share the partitions and resume from the committed offsets; empty to
 *     read all partitions without committing
 * @param consumerId this member's id, unique within the group; empty to let the server generate one. A new consumer
 *     with the same id fences the old one.
 * @param start where to start in a partition that has no committed offset
 * @param autoCommit the interval between automatic commits; empty to commit only manually
 * @param creditBytes how many bytes the server may send ahead of the application
 * @param creditMessages how many messages the server may send ahead of the application
 * @param pollMessagesMax the maximum number of messages that one poll returns
 * @param rebalanceListener is notified when partitions are assigned, revoked or lost
 */
public record ConsumerConfig(
        List<String> topics,
        Optional<String> group,
        Optional<String> consumerId,
        StartFrom start,
        Optional<Duration> autoCommit,
        long creditBytes,
        long creditMessages,
        int pollMessagesMax,
        RebalanceListener rebalanceListener) {

    public ConsumerConfig {
        topics = List.copyOf(topics);
        require(!topics.isEmpty(), "at least one topic is required");
        Objects.requireNonNull(start, "start");
        Objects.requireNonNull(rebalanceListener, "rebalanceListener");
        require(creditBytes > 0, "creditBytes must be positive");
        require(creditMessages > 0, "creditMessages must be positive");
        require(pollMessagesMax > 0, "pollMessagesMax must be positive");
        require(autoCommit.map(Duration::isPositive).orElse(true), "autoCommit must be positive");
        require(group.isPresent() || consumerId.isEmpty(), "a consumerId requires a group");
    }

    /** Returns a builder for a consumer that reads the topics as a member of a group. */
    public static Builder group(String group, String... topics) {
        return new Builder(Optional.of(group), List.of(topics));
    }

    /** Returns a builder for a consumer without a group, which reads all partitions and commits nothing. */
    public static Builder alone(String... topics) {
        return new Builder(Optional.empty(), List.of(topics));
    }

    /** Builds a {@link ConsumerConfig}. Not thread-safe. */
    public static final class Builder {

        private final Optional<String> group;
        private final List<String> topics;
        private Optional<String> consumerId = Optional.empty();
        private StartFrom start = StartFrom.earliest();
        private Optional<Duration> autoCommit = Optional.of(Duration.ofSeconds(1));
        private long creditBytes = 8 << 20;
        private long creditMessages = 100_000;
        private int pollMessagesMax = 10_000;
        private RebalanceListener rebalanceListener = new RebalanceListener() {};

        private Builder(Optional<String> group, List<String> topics) {
            this.group = group;
            this.topics = topics;
        }

        /** Sets the member id, which must be unique within the group. By default, the server generates one. */
        public Builder consumerId(String id) {
            consumerId = Optional.of(id);
            return this;
        }

        /** Sets where to start in a partition that has no committed offset. Default: {@link StartFrom#earliest}. */
        public Builder start(StartFrom from) {
            start = from;
            return this;
        }

        /** Sets the interval between automatic commits. Default: 1 second. */
        public Builder autoCommit(Duration interval) {
            autoCommit = Optional.of(interval);
            return this;
        }

        /**
         * Disables automatic commits. The application must call {@link Consumer#commitSync()} or
         * {@link Consumer#commitAsync()}.
         */
        public Builder manualCommit() {
            autoCommit = Optional.empty();
            return this;
        }

        /**
         * Sets how much the server may send ahead of the application. Default: 8 MiB and 100,000 messages.
         *
         * <p>The consumer divides this credit among the shards. Paused partitions keep at most a quarter of it, and the
         * excess is fetched again after they resume.
         */
        public Builder credit(long bytes, long messages) {
            creditBytes = bytes;
            creditMessages = messages;
            return this;
        }

        /** Sets the maximum number of messages that one poll returns. Default: 10,000. */
        public Builder pollMessagesMax(int messages) {
            pollMessagesMax = messages;
            return this;
        }

        /** Sets a listener that is notified when partitions are assigned, revoked or lost. Default: none. */
        public Builder rebalanceListener(RebalanceListener listener) {
            rebalanceListener = listener;
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a value is out of range or conflicts with another value
         */
        public ConsumerConfig build() {
            return new ConsumerConfig(
                    topics,
                    group,
                    consumerId,
                    start,
                    group.isEmpty() ? Optional.empty() : autoCommit,
                    creditBytes,
                    creditMessages,
                    pollMessagesMax,
                    rebalanceListener);
        }
    }
}
