package io.mq.system.chaos;

import io.mq.proto.Message;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import java.util.List;

/** How a worker comes by messages and settles them, until it crashes or leaves. A call that fails throws its status. */
interface Leases extends AutoCloseable {

    /** How many messages a worker asks for. */
    int HELD_MAX = 16;

    /** Shorter than the deadline of any connection. */
    int WAIT_MILLIS = 500;

    /** @param askedAt the ledger's time before the call began that has brought them */
    record Leased(List<Message> messages, long askedAt) {}

    /** What has come, which may be nothing. */
    Leased take();

    List<SettleResult> settle(List<Settlement> settlements);

    /** Goes in good order, where that differs from a crash. */
    default void leave() {}

    /** Goes without a word. */
    @Override
    default void close() {}
}
