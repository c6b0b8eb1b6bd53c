package io.mq.system.chaos.queue;

import io.mq.proto.Message;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import java.util.List;

/**
 * The API through which a worker leases and settles messages until it crashes or leaves. A failed call throws its gRPC
 * status.
 */
interface Leases extends AutoCloseable {

    /** How many messages a worker asks for. */
    int HELD_MAX = 16;

    /** How long a worker waits for messages. The wait is shorter than every call deadline. */
    int WAIT_MILLIS = 500;

    /**
     * A set of leased messages.
     *
     * @param askedAt the ledger's logical time just before the call that delivered the messages began
     */
    record Leased(List<Message> messages, long askedAt) {}

    /** Returns the messages that have arrived, possibly none. */
    Leased take();

    List<SettleResult> settle(List<Settlement> settlements);

    /** Leaves the group gracefully, if the API distinguishes that from a crash. */
    default void leave() {}

    /** Disconnects without notice, like a crashed worker. */
    @Override
    default void close() {}
}
