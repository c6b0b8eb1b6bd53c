package io.mq.kafka.transport;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.session.Sessions;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** What the connections of a listener share: limits, three shares of the memory budget, and the worker threads. */
record ListenerResources(
        ListenerConfig config,
        Sessions sessions,
        MemoryAccount connections,
        MemoryAccount requests,
        MemoryAccount responses,
        Executor workers) {

    /** Covers a retransmission or a pause of the client. */
    private static final long TRANSFER_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A microsecond per byte is 1 MB/s. */
    private static final long TRANSFER_NANOS_PER_BYTE_MAX = 1_000;

    /** Leaves the last eighth of the share to calls on connections that are already open, as gRPC does. */
    boolean tryAcquireForConnection(long bytes) {
        return connections.tryAcquire(bytes, connections.limit() / 8 * 7);
    }

    /** Lets a small request or response pass those that wait, and overdraw the share by a quarter. */
    static boolean tryAcquireSmall(MemoryAccount account, long bytes) {
        if (bytes > FrameReader.SMALL_BYTES || account.used() >= account.limit() + account.limit() / 4) {
            return false;
        }
        account.charge(bytes);
        return true;
    }

    /** Returns whether slow clients must give up their memory in this account. */
    static boolean isScarce(MemoryAccount account) {
        return account.waiting() > 0 || account.used() >= account.limit() / 4 * 3;
    }

    static boolean isTooSlow(long bytes, long nanos) {
        return nanos > TRANSFER_GRACE_NANOS + bytes * TRANSFER_NANOS_PER_BYTE_MAX;
    }
}
