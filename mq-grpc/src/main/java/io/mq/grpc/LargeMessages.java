package io.mq.grpc;

import io.mq.core.broker.StuckReaders;
import io.mq.core.broker.StuckReaders.Reader;
import io.mq.proto.LargeMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * The large messages that a call has sent, to notice a client that takes none of their size. gRPC's clients take up to 4 MiB
 * unless they are told otherwise. They reset the stream at the first bytes of a message that is larger, or when it is
 * complete, and the server learns nothing but that the call is over.
 *
 * <p>Safe for use by any thread.
 */
final class LargeMessages {

    /** What a client takes that is told nothing: {@code GrpcUtil.DEFAULT_MAX_MESSAGE_SIZE}, and the same elsewhere. */
    private static final int DEFAULT_BYTES_MAX = 4 << 20;

    /** A client that has refused a message is gone so soon after its last byte. */
    private static final Duration SOON = Duration.ofSeconds(5);

    private static final String ADVICE =
            "as a rule because their client takes no message of this size, but 4 MiB by default; set"
                    + " grpc.max_receive_message_length (Python, C++, Node), maxInboundMessageSize (Java),"
                    + " MaxCallRecvMsgSize (Go) or -max-msg-sz (grpcurl), or move on with Seek";

    /** The one that the client may have refused; null while there is none. */
    private Sent suspect;

    /** The next one, sent before the client can have said anything about the first. */
    private Sent next;

    /** Whether the socket has taken the suspect, and when. */
    private boolean isTaken;

    private long takenNanos;

    private record Sent(String topic, int partition, long offset, int bytes) {}

    /**
     * To be called before the message is given to gRPC.
     *
     * @param bytes of the message on the wire
     */
    void sent(String topic, int partition, long offset, int bytes) {
        if (bytes > DEFAULT_BYTES_MAX) {
            note(new Sent(topic, partition, offset, bytes));
        }
    }

    private synchronized void note(Sent large) {
        if (suspect == null) {
            suspect = large;
        } else {
            next = large;
        }
    }

    /** The socket has taken what was sent: so the client has taken the large message before the last one. */
    synchronized void drained() {
        if (next != null) {
            suspect = next;
            next = null;
            isTaken = false;
        }
        if (suspect != null && !isTaken) {
            isTaken = true;
            takenNanos = System.nanoTime();
        }
    }

    /** The client has ended the call: answers the message that may have been the cause. */
    synchronized Optional<LargeMessage> cancelled() {
        return Optional.ofNullable(suspect)
                .map(sent -> LargeMessage.newBuilder()
                        .setTopic(sent.topic)
                        .setPartition(sent.partition)
                        .setOffset(sent.offset)
                        .setBytes(sent.bytes)
                        .setTaken(isTaken && System.nanoTime() - takenNanos >= SOON.toNanos())
                        .build());
    }

    /**
     * Notes at a reader's home what {@link #cancelled} has answered.
     *
     * @param group of the reader; empty for one without
     * @param client its address, as {@code host:port}
     */
    static void report(LargeMessage last, StuckReaders stuck, String group, String client) {
        Reader reader = new Reader(
                group,
                group.isEmpty() ? client.substring(0, Math.max(0, client.lastIndexOf(':'))) : "",
                last.getTopic(),
                last.getPartition());
        if (last.getTaken()) {
            stuck.passed(reader);
        } else {
            stuck.ended(reader, last.getOffset(), last.getBytes(), ADVICE);
        }
    }
}
