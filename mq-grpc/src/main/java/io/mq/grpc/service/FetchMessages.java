package io.mq.grpc.service;

import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.fetch.FetchedBatches;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.grpc.flow.FrameSize;
import io.mq.grpc.wire.EncodedMessage;
import io.mq.grpc.wire.RawResponse;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.Times;
import io.mq.proto.FetchRequest;
import io.mq.proto.FetchResponse;
import io.mq.proto.PeekRequest;
import io.mq.proto.PeekResponse;
import java.time.Duration;
import java.util.Map;

/** Converts the requests and responses of Fetch and Peek. */
final class FetchMessages {

    /**
     * The longest time that a Fetch call may wait for messages. The time is limited because a waiting call counts
     * against the connection's limit on concurrent calls.
     */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    static final int PEEK_BYTES_MAX = 1 << 20;

    private static final int PEEK_MESSAGES = 10;
    private static final int PEEK_MESSAGES_MAX = 1000;

    private FetchMessages() {}

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if {@code bytes_max} or {@code wait} is out of range */
    static void requireValid(FetchRequest request) {
        requireWithin("bytes_max", request.getBytesMax(), FrameSize.MAX);
        if (wait(request).compareTo(WAIT_MAX) > 0) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "wait must be at most %ds, found %s".formatted(WAIT_MAX.toSeconds(), wait(request)),
                    Map.of("field", "wait"));
        }
    }

    private static void requireWithin(String field, int value, int max) {
        if (value < 0 || value > max) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "%s must be 0 to %d, found %d".formatted(field, max, value),
                    Map.of("field", field));
        }
    }

    static int bytesMax(FetchRequest request) {
        return request.getBytesMax() == 0 ? FrameSize.MAX : request.getBytesMax();
    }

    static Duration wait(FetchRequest request) {
        return Times.duration("wait", request.getWait());
    }

    static RawResponse toProto(FetchedBatches fetched) {
        return () -> EncodedMessage.message(fetched.batches(), out -> {
            out.number(FetchResponse.START_OFFSET_FIELD_NUMBER, fetched.start());
            out.number(FetchResponse.END_OFFSET_FIELD_NUMBER, fetched.end());
        });
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if {@code messages_max} is out of range */
    static int messagesMax(PeekRequest request) {
        requireWithin("messages_max", request.getMessagesMax(), PEEK_MESSAGES_MAX);
        return request.getMessagesMax() == 0 ? PEEK_MESSAGES : request.getMessagesMax();
    }

    /** Returns the approximate heap size of the response. */
    static int bytes(Fetched fetched) {
        return fetched.messages().stream()
                .mapToInt(message -> message.record().heapBytes())
                .sum();
    }

    static PeekResponse toProto(Fetched fetched) {
        PeekResponse.Builder response =
                PeekResponse.newBuilder().setStartOffset(fetched.start()).setEndOffset(fetched.end());
        fetched.messages().forEach(message -> response.addMessages(RecordMessages.toProto(fetched, message)));
        return response.build();
    }
}
