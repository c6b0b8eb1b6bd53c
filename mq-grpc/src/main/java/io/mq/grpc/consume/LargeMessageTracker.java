package io.mq.grpc.consume;

import io.mq.core.broker.group.StuckReaders;
import io.mq.core.broker.group.StuckReaders.Reader;
import io.mq.proto.LargeMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * Detects clients that disconnect because a message exceeds their receive limit, which is 4 MiB by default in gRPC.
 * Such a client resets the stream, and the server sees only an ordinary cancellation. This class therefore remembers
 * which large message was sent on the call before the cancellation.
 *
 * <p>Thread-safe.
 */
public final class LargeMessageTracker {

    /** The default receive limit of gRPC clients, such as {@code GrpcUtil.DEFAULT_MAX_MESSAGE_SIZE} in Java. */
    private static final int DEFAULT_BYTES_MAX = 4 << 20;

    /**
     * If a call stays open for this long after a large message was fully sent, the client is assumed to have accepted
     * the message.
     */
    private static final Duration ACCEPTED_AFTER = Duration.ofSeconds(5);

    private static final String ADVICE =
            "usually because the message exceeds the client's receive limit, which is 4 MiB by default; set"
                    + " grpc.max_receive_message_length (Python, C++, Node), maxInboundMessageSize (Java),"
                    + " MaxCallRecvMsgSize (Go) or -max-msg-sz (grpcurl), or seek the group past the message";

    /** The large message that the client may have rejected, or null if there is none. */
    private Sent suspect;

    /** A later large message, sent before the client could react to {@link #suspect}. */
    private Sent next;

    /** Whether {@link #suspect} has been fully written to the socket. If so, {@code writtenNanos} records when. */
    private boolean isWritten;

    private long writtenNanos;

    private record Sent(String topic, int partition, long offset, int bytes) {}

    /**
     * Records a message if it is large. Must be called before the message is passed to gRPC.
     *
     * @param bytes the message's size on the wire
     */
    void sent(String topic, int partition, long offset, int bytes) {
        if (bytes > DEFAULT_BYTES_MAX) {
            track(new Sent(topic, partition, offset, bytes));
        }
    }

    private synchronized void track(Sent large) {
        if (suspect == null) {
            suspect = large;
        } else {
            next = large;
        }
    }

    /**
     * Called when the send buffer has drained. Only the newest large message remains a suspect. If the client had
     * rejected an earlier one, it would have stopped reading, and the buffer would not have drained.
     */
    public synchronized void drained() {
        if (next != null) {
            suspect = next;
            next = null;
            isWritten = false;
        }
        if (suspect != null && !isWritten) {
            isWritten = true;
            writtenNanos = System.nanoTime();
        }
    }

    /** Returns the large message that may have caused the client to cancel the call. */
    public synchronized Optional<LargeMessage> cancelled() {
        return Optional.ofNullable(suspect)
                .map(sent -> LargeMessage.newBuilder()
                        .setTopic(sent.topic)
                        .setPartition(sent.partition)
                        .setOffset(sent.offset)
                        .setBytes(sent.bytes)
                        .setTaken(isWritten && System.nanoTime() - writtenNanos >= ACCEPTED_AFTER.toNanos())
                        .build());
    }

    /**
     * Reports the large message that {@link #cancelled} returned. The group coordinator uses these reports to detect
     * consumers that are stuck at a message.
     *
     * @param group the consumer's group, or an empty string if it has none
     * @param client the consumer's address, as {@code host:port}
     */
    static void report(LargeMessage last, StuckReaders stuck, String group, String client) {
        Reader reader = new Reader(
                group,
                group.isEmpty() ? client.substring(0, Math.max(0, client.lastIndexOf(':'))) : "",
                last.getTopic(),
                last.getPartition());
        if (last.getTaken()) {
            stuck.recordProgress(reader);
        } else {
            stuck.recordDisconnect(reader, last.getOffset(), last.getBytes(), ADVICE);
        }
    }
}
