package io.mq.kafka.record;

import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.ReferenceBuilder;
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
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** What {@link InboundConverter} must do: the converter of mq 0.5.0, which leaves the parsing to Kafka's classes. */
final class ReferenceInbound {

    /** Bounds the response. A client treats the records that are not listed as innocent. */
    private static final int REFUSED_LISTED_MAX = 1_000;

    /** The size of the smallest Kafka record. Conversion adds about as much to each, mostly for the create time. */
    private static final int RECORD_BYTES_MIN = 7;

    private final Topic topic;
    private final Compression codec;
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

    private ReferenceInbound(ProducedBatch batch, Topic topic, int nodeBytesMax, long nowMillis) {
        RecordSettings settings = RecordSettings.of(topic);
        this.topic = topic;
        Compression sent = batch.codec().substitute();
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

    static Optional<RecordBatch> convert(
            ProducedBatch batch, Topic topic, int nodeBytesMax, int batchBytesMax, long nowMillis) {
        ReferenceInbound converter = new ReferenceInbound(batch, topic, nodeBytesMax, nowMillis);
        try {
            return batch.records(batchBytesMax).flatMap(records -> converter.convert(batch, records, batchBytesMax));
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new InvalidRecordException(
                    "a record is malformed, or the batch has fewer records than it declares", e);
        }
    }

    private Optional<RecordBatch> convert(ProducedBatch batch, ByteBuffer records, int batchBytesMax) {
        int count = batch.count();
        long estimate = records.remaining() + (long) RECORD_BYTES_MIN * Math.min(count, records.remaining());
        ReferenceBuilder builder = new ReferenceBuilder(codec, (int) Math.min(estimate, batchBytesMax));
        for (int index = 0; index < count; index++) {
            DefaultRecord record = readRecord(records, batch.baseTimestamp());
            check(record, index);
            add(record, builder);
            if (builder.sizeInBytes() > batchBytesMax) {
                return Optional.empty();
            }
        }
        if (records.hasRemaining()) {
            throw new InvalidRecordException("the batch declares %d records, but %d more bytes follow them"
                    .formatted(count, records.remaining()));
        }
        if (refusal != null) {
            throw new RefusedRecordsException(refusal, refused);
        }
        RecordBatch converted = builder.build();
        if (batch.producerId() != 0) {
            converted.stampProducer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        }
        // Compression can enlarge random data.
        return converted.sizeInBytes() > batchBytesMax ? Optional.empty() : Optional.of(converted);
    }

    /** Kafka's parser creates as many header objects as a record claims and the buffer allows, so limit both first. */
    private static DefaultRecord readRecord(ByteBuffer records, long baseTimestamp) {
        int start = records.position();
        int end = records.limit();
        int bodyBytes = ByteUtils.readVarint(records);
        records.limit(records.position() + bodyBytes);
        if (bodyBytes > RecordCodec.HEADERS_MAX && headerCount(records) > RecordCodec.HEADERS_MAX) {
            throw new RecordTooLargeException(
                    "a record has more than %d headers; send fewer".formatted(RecordCodec.HEADERS_MAX));
        }
        DefaultRecord record = DefaultRecord.readFrom(records.position(start), 0, baseTimestamp, 0, null);
        records.limit(end);
        return record;
    }

    /** Skips a record's attributes, timestamp, offset, key and value. */
    private static int headerCount(ByteBuffer body) {
        body.get();
        ByteUtils.readVarlong(body);
        ByteUtils.readVarint(body);
        for (int field = 0; field < 2; field++) {
            int bytes = Math.max(0, ByteUtils.readVarint(body));
            body.position(body.position() + bytes);
        }
        return ByteUtils.readVarint(body);
    }

    private void check(DefaultRecord record, int index) {
        if (record.sizeInBytes() > messageBytesMax && contentBytes(record) > messageBytesMax) {
            throw tooLarge(index, contentBytes(record));
        }
        boolean lacksKey = needsKey && !record.hasKey();
        if (!lacksKey && isTimely(record.timestamp())) {
            return;
        }
        if (refused.size() < REFUSED_LISTED_MAX) {
            refused.add(index);
        }
        if (refusal == null) {
            refusal = lacksKey
                    ? new InvalidRecordException("record %d has no key, which the compacted topic '%s' requires"
                            .formatted(index, topic.name()))
                    : new InvalidTimestampException(
                            "record %d has the timestamp %d, which is further from the broker's time %d than message.timestamp.before.max.ms or message.timestamp.after.max.ms of topic '%s' allows"
                                    .formatted(index, record.timestamp(), nowMillis, topic.name()));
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

    private static long contentBytes(DefaultRecord record) {
        long bytes = (long) Math.max(0, record.keySize()) + Math.max(0, record.valueSize());
        for (Header header : record.headers()) {
            bytes += Utils.utf8Length(header.key()) + (header.value() == null ? 0L : header.value().length);
        }
        return bytes;
    }

    private boolean isTimely(long timestamp) {
        return !keepsCreateTime
                || timestamp < 0
                || (nowMillis - timestamp <= ageMillisMax && timestamp - nowMillis <= leadMillisMax);
    }

    private void add(DefaultRecord record, ReferenceBuilder builder) {
        boolean hasTime = keepsCreateTime && record.timestamp() >= 0;
        long createMillis = hasTime ? record.timestamp() : RecordCodec.NO_CREATE_TIME;
        builder.beginRecord(record.key(), record.value(), createMillis);
        for (Header header : record.headers()) {
            builder.addHeader(header.key(), Utils.wrapNullable(header.value()));
        }
        builder.endRecord();
    }
}
