package io.mq.kafka.record;

import io.mq.batch.Compression;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.KafkaRecordReader;
import io.mq.batch.RecordBatch;
import io.mq.batch.RegionBuffers;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Converts one batch of a Kafka producer to mq's format, and applies the topic's rules to every record on the way. */
public final class InboundConverter {

    /** Bounds the response. A client treats the records that are not listed as innocent. */
    private static final int REFUSED_LISTED_MAX = 1_000;

    private static final RegionBuffers BUFFERS = new RegionBuffers();

    private final Topic topic;
    private final Compression codec;
    private final boolean isVerbatim;
    private final int nodeBytesMax;
    private final long messageBytesMax;
    private final long nowMillis;
    private final boolean needsKey;
    private final boolean keepsCreateTime;
    private final long ageMillisMax;
    private final long leadMillisMax;
    private final List<Integer> refused = new ArrayList<>();

    /** The error of the first refused record, or null. */
    private ApiException refusal;

    private InboundConverter(
            ProducedBatch batch, Topic topic, int nodeBytesMax, long nowMillis, boolean allowsVerbatim) {
        RecordSettings settings = RecordSettings.of(topic);
        this.topic = topic;
        Compression sent = batch.codec().substitute();
        this.isVerbatim = allowsVerbatim
                && sent != Compression.NONE
                && settings.config().codec().orElse(batch.codec()) == batch.codec();
        // The broker compresses an uncompressed batch later, so that the quota counts it as sent.
        this.codec = sent == Compression.NONE
                ? sent
                : settings.config().compression().orElse(sent);
        long topicBytesMax = topic.config()
                .get(TopicSetting.MESSAGE_BYTES_MAX)
                .map(Integer::longValue)
                .orElseGet(settings::messageBytesMax);
        boolean fitsCompressed = codec != Compression.NONE && batch.sizeInBytes() <= topicBytesMax;
        this.nodeBytesMax = nodeBytesMax;
        this.messageBytesMax =
                Math.min(nodeBytesMax, Math.max(topicBytesMax, fitsCompressed ? settings.decompressedBytesMax() : 0));
        this.nowMillis = nowMillis;
        this.needsKey = topic.config().isCompacted();
        this.keepsCreateTime = !settings.usesAppendTime();
        this.ageMillisMax = settings.ageMillisMax();
        this.leadMillisMax = settings.leadMillisMax();
    }

    /**
     * Converts a batch. This needs about three times {@code batchBytesMax} in memory at most.
     *
     * @param nodeBytesMax limits each uncompressed record. The topic's limit does too, unless the compressed batch fits it
     * @param allowsVerbatim whether compressed records are only validated, unless the topic asks for another codec
     * @return empty if the uncompressed records exceed {@code batchBytesMax} in either format
     * @throws ApiException if the batch is malformed or a record is too large
     * @throws RefusedRecordsException if the topic does not accept some of the records
     */
    public static Optional<RecordBatch> convert(
            ProducedBatch batch,
            Topic topic,
            int nodeBytesMax,
            int batchBytesMax,
            long nowMillis,
            boolean allowsVerbatim) {
        InboundConverter converter = new InboundConverter(batch, topic, nodeBytesMax, nowMillis, allowsVerbatim);
        try {
            return batch.records(batchBytesMax).flatMap(records -> converter.convert(batch, records, batchBytesMax));
        } catch (KafkaRecordReader.TooManyHeadersException e) {
            throw new RecordTooLargeException(e.getMessage());
        } catch (InvalidBatchException
                | BufferUnderflowException
                | IllegalArgumentException
                | IndexOutOfBoundsException e) {
            throw new InvalidRecordException(
                    "a record is malformed, or the batch has fewer records than it declares (%s)"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private Optional<RecordBatch> convert(ProducedBatch batch, ByteBuffer records, int batchBytesMax) {
        int count = batch.count();
        KafkaRecordReader reader = new KafkaRecordReader(records, batch.baseTimestamp(), keepsCreateTime, BUFFERS);
        for (int index = 0; index < count; index++) {
            reader.next();
            check(reader, index);
            if (reader.convertedBytes() > batchBytesMax) {
                return Optional.empty();
            }
            if (!isVerbatim) {
                reader.convert();
            }
        }
        if (reader.remainingBytes() > 0) {
            throw new InvalidRecordException("the batch declares %d records, but %d more bytes follow them"
                    .formatted(count, reader.remainingBytes()));
        }
        if (refusal != null) {
            throw new RefusedRecordsException(refusal, refused);
        }
        RecordBatch converted = isVerbatim ? reader.buildVerbatim(batch.codec(), batch.body()) : reader.build(codec);
        if (batch.producerId() != 0) {
            converted.stampProducer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        }
        // Compression can enlarge random data.
        return converted.sizeInBytes() > batchBytesMax ? Optional.empty() : Optional.of(converted);
    }

    private void check(KafkaRecordReader record, int index) {
        if (record.sentBytes() > messageBytesMax && record.contentBytes() > messageBytesMax) {
            throw tooLarge(index, record.contentBytes());
        }
        boolean lacksKey = needsKey && !record.hasKey();
        if (lacksKey || !isTimely(record.createTimeMillis())) {
            refuse(record, index, lacksKey);
        }
    }

    private void refuse(KafkaRecordReader record, int index, boolean lacksKey) {
        if (refused.size() < REFUSED_LISTED_MAX) {
            refused.add(index);
        }
        if (refusal == null) {
            refusal = lacksKey
                    ? new InvalidRecordException("record %d has no key, which the compacted topic '%s' requires"
                            .formatted(index, topic.name()))
                    : new InvalidTimestampException(
                            "record %d has the timestamp %d, which is further from the broker's time %d than message.timestamp.before.max.ms or message.timestamp.after.max.ms of topic '%s' allows"
                                    .formatted(index, record.createTimeMillis(), nowMillis, topic.name()));
        }
    }

    private RecordTooLargeException tooLarge(int index, long bytes) {
        String limit = bytes > nodeBytesMax
                ? "the node allows %d whatever max.message.bytes says; send smaller records or raise mq.limits.message-bytes-max"
                        .formatted(nodeBytesMax)
                : "topic '%s' allows %d; send smaller records or raise max.message.bytes"
                        .formatted(topic.name(), messageBytesMax);
        return new RecordTooLargeException("record %d has %d bytes, but %s".formatted(index, bytes, limit));
    }

    private boolean isTimely(long timestamp) {
        return timestamp < 0 || (nowMillis - timestamp <= ageMillisMax && timestamp - nowMillis <= leadMillisMax);
    }
}
