package io.mq.cluster.ratisfixes;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Sends each large entry to a follower in chunks, one per request. Heartbeats can pass between the chunks, so the
 * leader keeps its leadership, and neither side needs the whole entry in memory.
 *
 * <p>Ratis knows nothing of chunks. After each chunk it considers the entry sent, and advances the follower's next
 * index. This class moves the index back to the entry until the last chunk is sent. If Ratis itself rewinds the index
 * after a lost request, the entry is sent again from the start.
 *
 * <p>Confined to the appender's thread unless noted otherwise.
 */
final class ChunkedEntrySender {

    /** mq 0.6.0 appends this suffix to the recipient's peer id in a request that carries a chunk. */
    private static final ByteString CHUNK_SUFFIX = ByteString.copyFromUtf8("/pieces");

    private final FollowerInfo follower;

    /** The index of the entry most recently sent in chunks. */
    private long index;

    /** The offset of the next chunk, or 0 if no entry is partly sent. Also read by other threads. */
    private volatile int offset;

    /**
     * The value that {@code follower.getNextIndex()} should have while an entry is partly sent. Any other value means
     * that Ratis has rewound the index, so the entry must be sent again from its first chunk.
     */
    private long nextIndex;

    ChunkedEntrySender(FollowerInfo follower) {
        this.follower = follower;
    }

    static boolean isFor(ByteString recipient, ByteString replica) {
        return recipient.equals(replica) || recipient.equals(replica.concat(CHUNK_SUFFIX));
    }

    /** Returns whether an entry is partly sent. Thread-safe. */
    boolean isInProgress() {
        return offset > 0;
    }

    /**
     * Points the follower's next index back at the partly sent entry. Call this before Ratis builds the next request.
     */
    void rewindToPartialEntry() {
        if (isInProgress()) {
            if (follower.getNextIndex() == nextIndex) {
                follower.setNextIndex(index);
                nextIndex = index;
            } else {
                offset = 0;
            }
        }
    }

    /**
     * Returns the request to send in place of {@code logged}. A request without a large entry is unchanged. If the
     * first entry is large, the result carries that entry's next chunk. Otherwise it carries the entries before the
     * first large entry.
     *
     * @param logged the request that Ratis built from its log, with at least one entry
     */
    AppendEntriesRequestProto next(AppendEntriesRequestProto logged, LargeContents contents) throws IOException {
        List<LogEntryProto> entries = logged.getEntriesList();
        int small = 0;
        while (small < entries.size() && !contents.isPlaceholder(entries.get(small))) {
            small++;
        }
        if (small == entries.size()) {
            return logged;
        }
        AppendEntriesRequestProto.Builder sent = logged.toBuilder().clearEntries();
        if (small > 0) {
            return sent.addAllEntries(entries.subList(0, small)).build();
        }
        LogEntryProto placeholder = entries.get(0);
        if (placeholder.getIndex() != index) {
            index = placeholder.getIndex();
            offset = 0;
        }
        LogEntryProto chunk = contents.withChunk(placeholder, offset);
        offset = contents.nextOffset(chunk);
        nextIndex = index + 1;
        return sent.addEntries(chunk).build();
    }
}
