package io.mq.grpc;

import io.mq.core.broker.ForwardedFigures;
import io.mq.core.memory.MemoryAccount;
import java.io.InputStream;
import java.util.concurrent.Executor;

/**
 * The requests of a forwarded call: the next one is asked for when the other node has taken the last, and while less than
 * half of the forwarding share is in use.
 *
 * <p>Confined to the thread that serves the call.
 */
abstract class ForwardedMessages {

    private final MemoryAccount memory;
    private final ForwardedFigures figures;
    private final Runnable resume;

    /** Whether the next message has been asked for and is not here yet. */
    private boolean isAsked;

    private boolean hasStopped;

    /** What the receiver was handed and may not have taken yet; charged to {@link #memory}. */
    private int held;

    ForwardedMessages(MemoryAccount memory, ForwardedFigures figures, Executor loop) {
        this.memory = memory;
        this.figures = figures;
        this.resume = () -> loop.execute(this::flow);
    }

    abstract boolean isReceiverReady();

    abstract void ask();

    abstract void send(InputStream message);

    /** Asks for the next message, if none is asked for and there is room; to be called when there may be. */
    void flow() {
        if (!isReceiverReady()) {
            return;
        }
        release();
        if (!isAsked && !hasStopped && memory.mayRead(resume)) {
            isAsked = true;
            ask();
        }
    }

    /** @return false where the share is full, and the message was not handed over */
    boolean handOver(InputStream message, int bytes) {
        isAsked = false;
        if (!memory.tryAcquire(bytes)) {
            return false;
        }
        held += bytes;
        figures.bytes(bytes);
        send(message);
        flow();
        return true;
    }

    /** Asks for nothing more. */
    void stop() {
        hasStopped = true;
    }

    /** The receiver has taken everything, or is gone. */
    void release() {
        if (held > 0) {
            int released = held;
            held = 0;
            memory.release(released);
        }
    }
}
