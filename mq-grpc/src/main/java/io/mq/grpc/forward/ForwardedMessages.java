package io.mq.grpc.forward;

import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.memory.MemoryAccount;
import java.io.InputStream;
import java.util.concurrent.Executor;

/**
 * Relays the requests of a forwarded call with back-pressure. The next request is read only when the outgoing call is
 * ready for it and less than half of the forwarding memory budget is in use.
 *
 * <p>Confined to the call's event loop.
 */
abstract class ForwardedMessages {

    private final MemoryAccount memory;
    private final ForwardingCounters metrics;
    private final Runnable resume;

    /** Whether the next request has been asked for but has not arrived yet. */
    private boolean isRequested;

    private boolean hasStopped;

    /** The bytes passed to the outgoing call that may still be in its send buffer. Charged to {@link #memory}. */
    private int held;

    ForwardedMessages(MemoryAccount memory, ForwardingCounters metrics, Executor loop) {
        this.memory = memory;
        this.metrics = metrics;
        this.resume = () -> loop.execute(this::requestIfReady);
    }

    abstract boolean isReceiverReady();

    abstract void requestNext();

    abstract void send(InputStream message);

    /**
     * Requests the next message if the outgoing call is ready and memory is available. Call whenever either changes.
     */
    void requestIfReady() {
        if (!isReceiverReady()) {
            return;
        }
        release();
        if (!isRequested && !hasStopped && memory.mayRead(resume)) {
            isRequested = true;
            requestNext();
        }
    }

    /** Sends a request on the outgoing call. Returns false, without sending, if the memory budget is exhausted. */
    boolean tryForward(InputStream message, int bytes) {
        isRequested = false;
        if (!memory.tryAcquire(bytes)) {
            return false;
        }
        held += bytes;
        metrics.bytes(bytes);
        send(message);
        requestIfReady();
        return true;
    }

    /** Stops reading requests from the caller. */
    void stop() {
        hasStopped = true;
    }

    /** Releases the charged memory. Called when the outgoing call has drained its buffer or has ended. */
    void release() {
        if (held > 0) {
            int released = held;
            held = 0;
            memory.release(released);
        }
    }
}
