package io.mq.bench.peers.broker;

import java.util.concurrent.Semaphore;

/** Limits the number of unacknowledged messages, for clients that have no such limit of their own. */
public final class Window {

    private final Semaphore free;
    private final Acknowledgements acknowledgements;

    public Window(int inFlightMax, Acknowledgements acknowledgements) {
        this.free = new Semaphore(inFlightMax);
        this.acknowledgements = acknowledgements;
    }

    /** Blocks until another message may be sent. */
    public void enter() throws InterruptedException {
        free.acquire();
    }

    /** @param failure the failure, or null if the message was acknowledged */
    public void leave(Throwable failure) {
        acknowledgements.completed(failure);
        free.release();
    }
}
