package io.mq.cluster.ratisfixes;

import java.io.IOException;

/**
 * Tells {@link RollbackGuard} whether this node's disk has gone back in time. An empty array stands for no progress
 * mark. Implementations are thread-safe and do not block.
 */
public interface RollbackCheck {

    /** Returns the last progress mark that this node remembers of a peer. */
    byte[] markOf(String peerId);

    /**
     * Compares this node's history with the mark that {@code sender} remembers of {@code peerId}.
     *
     * @throws IOException if this node was rolled back, or does not have that peer id
     */
    void compare(String peerId, byte[] mark, String sender) throws IOException;

    /** Called when this node has granted or received a vote, other than a pre-vote. */
    void voted();

    /** @throws IOException if a comparison has shown that this node was rolled back */
    void requireCurrent() throws IOException;
}
