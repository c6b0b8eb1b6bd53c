package io.mq.grpc.flow;

import io.mq.core.session.Session;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Pauses delivery to a consumer while its user is over the consume quota.
 *
 * <p>Thread-safe.
 */
public final class ConsumerThrottle {

    private final Session session;
    private final ScheduledExecutorService timer;
    private final Runnable resume;
    private final AtomicBoolean isPausing = new AtomicBoolean();

    /** @param resume resumes delivery after a pause; called on the timer's thread */
    public ConsumerThrottle(Session session, ScheduledExecutorService timer, Runnable resume) {
        this.session = session;
        this.timer = timer;
        this.resume = resume;
    }

    public boolean isPausing() {
        return isPausing.get();
    }

    public void sent(String topic, int messages, long bytes) {
        session.consumed(topic, messages, bytes);
        long pause = session.consumePauseNanos();
        if (pause > 0 && isPausing.compareAndSet(false, true)) {
            var _ = timer.schedule(this::endPause, pause, TimeUnit.NANOSECONDS);
        }
    }

    private void endPause() {
        isPausing.set(false);
        resume.run();
    }
}
