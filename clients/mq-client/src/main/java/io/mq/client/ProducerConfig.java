package io.mq.client;

import static io.mq.client.internal.support.Arguments.require;

import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The configuration of a {@link Producer}. Create one with {@link #builder}. Immutable.
 *
 * @param topic the topic to publish to
 * @param durability the minimum durability of an acknowledged message; empty for the strongest that the server supports
 * @param compression the codec with which each batch is compressed
 * @param batchBytesMax the maximum size of a batch before compression. The server may impose a lower limit.
 * @param framesInFlightMax the maximum number of batches in flight per partition, from 1 to 16
 * @param bufferBytesMax the maximum total size of all unacknowledged messages
 * @param blockMax how long a send may block while the buffer is full; zero to fail immediately
 * @param deliveryTimeout how long a message may stay unacknowledged after {@code send} before it fails
 * @param idempotent whether the server deduplicates retries. If false, a reconnect may store messages twice, and a
 *     retry may reorder them.
 * @param producerId a non-zero id for an idempotent producer; empty for a random id. A new producer with the same id
 *     fences the old one.
 */
public record ProducerConfig(
        String topic,
        Optional<Durability> durability,
        Compression compression,
        int batchBytesMax,
        int framesInFlightMax,
        long bufferBytesMax,
        Duration blockMax,
        Duration deliveryTimeout,
        boolean idempotent,
        OptionalLong producerId) {

    /** The lowest allowed batch size, which leaves space for the batch header and a record. */
    private static final int BATCH_BYTES_MIN = 1 << 10;

    /**
     * The upper limit of {@code framesInFlightMax}. Every batch in flight may need a retry, and the server remembers
     * only a producer's last 16 batches per partition for deduplication.
     */
    private static final int FRAMES_IN_FLIGHT_LIMIT = 16;

    public ProducerConfig {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(durability, "durability");
        Objects.requireNonNull(compression, "compression");
        require(
                batchBytesMax >= BATCH_BYTES_MIN && batchBytesMax <= RecordBatch.BYTES_MAX,
                "batchBytesMax is %d, expected %d to %d"
                        .formatted(batchBytesMax, BATCH_BYTES_MIN, RecordBatch.BYTES_MAX));
        require(
                framesInFlightMax >= 1 && framesInFlightMax <= FRAMES_IN_FLIGHT_LIMIT,
                "framesInFlightMax is %d, expected 1 to %d".formatted(framesInFlightMax, FRAMES_IN_FLIGHT_LIMIT));
        require(
                bufferBytesMax >= batchBytesMax,
                "bufferBytesMax is %d, less than one batch of %d".formatted(bufferBytesMax, batchBytesMax));
        require(!blockMax.isNegative(), "blockMax is negative");
        require(deliveryTimeout.isPositive(), "deliveryTimeout must be positive");
        require(producerId.isEmpty() || producerId.getAsLong() != 0, "producerId must not be 0");
        require(idempotent || producerId.isEmpty(), "a producerId requires an idempotent producer");
    }

    /** Returns the default configuration for the topic. */
    public static ProducerConfig of(String topic) {
        return builder(topic).build();
    }

    /** Returns a builder for a producer of this topic, initialized with the defaults. */
    public static Builder builder(String topic) {
        return new Builder(topic);
    }

    /** Builds a {@link ProducerConfig}. Not thread-safe. */
    public static final class Builder {

        private final String topic;
        private Optional<Durability> durability = Optional.empty();
        private Compression compression = Compression.NONE;
        private int batchBytesMax = 512 << 10;
        private int framesInFlightMax = 8;
        private long bufferBytesMax = 32 << 20;
        private Duration blockMax = Duration.ofMinutes(1);
        private Duration deliveryTimeout = Duration.ofMinutes(2);
        private boolean idempotent = true;
        private OptionalLong producerId = OptionalLong.empty();

        private Builder(String topic) {
            this.topic = topic;
        }

        /** Sets the minimum durability of an acknowledged message. Default: the strongest that the server supports. */
        public Builder durability(Durability least) {
            durability = Optional.of(least);
            return this;
        }

        /** Sets the codec with which each batch is compressed. Default: {@link Compression#NONE}. */
        public Builder compression(Compression codec) {
            compression = codec;
            return this;
        }

        /** Sets the maximum size of a batch before compression, at least 1 KiB. Default: 512 KiB. */
        public Builder batchBytesMax(int bytes) {
            batchBytesMax = bytes;
            return this;
        }

        /** Sets the maximum number of batches in flight per partition, from 1 to 16. Default: 8. */
        public Builder framesInFlightMax(int frames) {
            framesInFlightMax = frames;
            return this;
        }

        /**
         * Sets the maximum total size of all unacknowledged messages, which must be at least the batch size. Default:
         * 32 MiB.
         */
        public Builder bufferBytesMax(long bytes) {
            bufferBytesMax = bytes;
            return this;
        }

        /**
         * Sets how long a send may block while the buffer is full. With zero, the send fails immediately. Default: 1
         * minute.
         */
        public Builder blockMax(Duration atMost) {
            blockMax = atMost;
            return this;
        }

        /** Sets how long the producer tries to deliver a message before failing it. Default: 2 minutes. */
        public Builder deliveryTimeout(Duration atMost) {
            deliveryTimeout = atMost;
            return this;
        }

        /**
         * Sets whether the server deduplicates retries, so that each message is stored once and in order. Default:
         * true.
         */
        public Builder idempotent(boolean whether) {
            idempotent = whether;
            return this;
        }

        /**
         * Sets a non-zero producer id. A new producer with the same id fences the old one. By default, the id is
         * random.
         */
        public Builder producerId(long id) {
            producerId = OptionalLong.of(id);
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a value is out of range or conflicts with another value
         */
        public ProducerConfig build() {
            return new ProducerConfig(
                    topic,
                    durability,
                    compression,
                    batchBytesMax,
                    framesInFlightMax,
                    bufferBytesMax,
                    blockMax,
                    deliveryTimeout,
                    idempotent,
                    producerId);
        }
    }
}
