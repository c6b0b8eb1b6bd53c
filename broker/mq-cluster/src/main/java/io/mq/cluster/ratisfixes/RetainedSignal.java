package io.mq.cluster.ratisfixes;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, even if the signal arrives just before the thread waits. Ratis drops such a signal, so an
 * appender that has just found no work would leave a new entry unsent until its next heartbeat.
 */
final class RetainedSignal extends AwaitForSignal {

    private final Semaphore signals = new Semaphore(0);

    RetainedSignal(Object name) {
        super(name);
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        return time <= 0 ? signals.tryAcquire() : signals.tryAcquire(time, unit);
    }
}
