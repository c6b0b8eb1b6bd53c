package io.mq.cluster.ratisfixes;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Stores the contents of large entries, for which the Raft log holds only placeholders. The leader sends such content
 * to followers in chunks, and a follower appends the placeholder after the last chunk.
 */
public interface LargeContents {

    /** A state machine whose Raft log can contain large entries. */
    interface Owner {
        LargeContents largeContents();
    }

    /** Returns whether a log entry is a placeholder for large content. */
    boolean isPlaceholder(LogEntryProto logged);

    /**
     * Returns the placeholder entry with one chunk of its content attached.
     *
     * @param offset the byte offset of the chunk within the content
     */
    LogEntryProto withChunk(LogEntryProto placeholder, int offset) throws IOException;

    /** Returns the offset of the next chunk, or 0 if the given chunk is the last. */
    int nextOffset(LogEntryProto withChunk);

    /**
     * Stores the large content in an append request from the leader.
     *
     * @return the request to pass to Ratis, which has no entries after a non-final chunk
     * @throws IOException if the content cannot be stored or an earlier chunk is missing
     */
    AppendEntriesRequestProto store(AppendEntriesRequestProto sent) throws IOException;
}
