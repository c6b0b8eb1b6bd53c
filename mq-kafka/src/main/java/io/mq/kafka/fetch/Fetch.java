package io.mq.kafka.fetch;

import io.mq.core.broker.kafka.FetchOutput;
import io.mq.core.broker.kafka.FetchRequest;
import io.mq.core.broker.kafka.PartitionFetch;
import io.mq.core.error.BrokerException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.Topic;
import io.mq.kafka.api.Call;
import io.mq.kafka.api.KafkaErrors;
import io.mq.kafka.record.OutboundConverter;
import io.mq.kafka.record.RecordSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * One Fetch request. It declines to open a fetch session, so the client lists all its partitions in each request. A
 * log never contains uncommitted or aborted records, so both isolation levels get the same answer.
 */
final class Fetch implements FetchOutput {

    /** The most record bytes in a response. Clients ask for 50 MiB by default, which one slow client could hold. */
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    /** A request keeps its memory while it waits, so a larger one waits no longer than clients do by default. */
    private static final int MANY_PARTITIONS = 1_000;

    private static final int DEFAULT_WAIT_MILLIS = 500;

    /** The first version whose clients can read ZSTD (KIP-110). */
    private static final int ZSTD_VERSION = 10;

    private final Call call;

    Fetch(Call call) {
        this.call = call;
    }

    CompletableFuture<FetchResponseData> serve(FetchRequestData request) {
        if (request.sessionEpoch() != FetchMetadata.INITIAL_EPOCH
                && request.sessionEpoch() != FetchMetadata.FINAL_EPOCH) {
            return CompletableFuture.completedFuture(
                    new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
        }
        List<PartitionFetch> partitions = new ArrayList<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                partitions.add(new PartitionFetch(
                        topic.topic(), partition.partition(), partition.fetchOffset(), partition.partitionMaxBytes()));
            }
        }
        FetchRequest fetch = new FetchRequest(
                partitions,
                request.minBytes(),
                Math.max(0, request.maxBytes()),
                Long.MAX_VALUE,
                waitMax(request, partitions.size()));
        return call.session()
                .kafkaRecords()
                .fetch(fetch.limitedTo(RESPONSE_BYTES_MAX, Long.MAX_VALUE), this)
                .thenApply(done -> response(partitions));
    }

    private static Duration waitMax(FetchRequestData request, int partitions) {
        int millis = partitions == 0 ? 0 : Math.max(0, request.maxWaitMs());
        return Duration.ofMillis(partitions > MANY_PARTITIONS ? Math.min(millis, DEFAULT_WAIT_MILLIS) : millis);
    }

    private FetchResponseData response(List<PartitionFetch> partitions) {
        FetchResponseData response = new FetchResponseData();
        FetchableTopicResponse topic = null;
        for (PartitionFetch partition : partitions) {
            if (topic == null || !topic.topic().equals(partition.topic())) {
                topic = new FetchableTopicResponse().setTopic(partition.topic());
                response.responses().add(topic);
            }
            topic.partitions().add(result(partition));
        }
        return response.setThrottleTimeMs(call.throttle(call.session().consumePauseNanos()));
    }

    /** The records are never null, which librdkafka cannot parse. */
    private static PartitionData result(PartitionFetch partition) {
        PartitionData result =
                new PartitionData().setPartitionIndex(partition.number()).setRecords(MemoryRecords.EMPTY);
        if (partition.failure().isPresent()) {
            return result.setErrorCode(code(partition.failure().get()).code())
                    .setHighWatermark(FetchResponse.INVALID_HIGH_WATERMARK);
        }
        partition
                .records()
                .or(() -> partition.endOfGap().map(OutboundConverter::gapBefore))
                .ifPresent(records -> result.setRecords(MemoryRecords.readableRecords(records)));
        long end = partition.end();
        return result.setHighWatermark(end).setLastStableOffset(end).setLogStartOffset(partition.start());
    }

    /**
     * Returns a code that consumers know for this request, because they fail on any other. They retry a storage error,
     * which suits damage that a repair may fix. Records that are lost for good are reported to the application.
     */
    static Errors code(BrokerException failure) {
        if (failure.getCause() instanceof IOException cause) {
            return cause instanceof CorruptFileException corrupt && corrupt.isKnownGap()
                    ? Errors.CORRUPT_MESSAGE
                    : Errors.KAFKA_STORAGE_ERROR;
        }
        Errors code = KafkaErrors.of(failure).error();
        return switch (code) {
            case INVALID_TOPIC_EXCEPTION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case REQUEST_TIMED_OUT -> Errors.NOT_LEADER_OR_FOLLOWER;
            case POLICY_VIOLATION, CORRUPT_MESSAGE -> Errors.KAFKA_STORAGE_ERROR;
            default -> code;
        };
    }

    @Override
    public Encoder encoder(Topic topic, int bytesMax) {
        RecordSettings settings = RecordSettings.of(topic);
        CompressionType codec = settings.deliveryCodec();
        boolean isReadable = codec != CompressionType.ZSTD || call.version() >= ZSTD_VERSION;
        return new OutboundConverter(isReadable ? codec : CompressionType.NONE, settings.usesAppendTime(), bytesMax);
    }

    @Override
    public boolean tryReserve(long bytes) {
        return call.tryReserve(bytes);
    }

    @Override
    public CompletableFuture<Void> reserve(long bytes) {
        return call.reserve(bytes);
    }

    @Override
    public void release(long bytes) {
        call.release(bytes);
    }

    @Override
    public void onCancel(Runnable action) {
        call.onCancel(action);
    }
}
