package io.mq.web;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.overview.Sample;
import io.mq.core.session.WatchSession;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.ws.rs.sse.Sse;
import jakarta.ws.rs.sse.SseEventSink;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/**
 * Sends one client the overview again and again. It has a thread of its own, since a write waits for the client: one
 * that does not read holds up nobody else, and nothing piles up for it. {@link StalledReaders} ends that wait.
 */
final class EventStream {
    private static final Logger LOG = System.getLogger(EventStream.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Each takes a thread. */
    private static final int STREAMS_MAX = 32;

    private static final Semaphore ROOM = new Semaphore(STREAMS_MAX);
    private static final Jsonb JSON = JsonbBuilder.create();

    private final WatchSession watch;
    private final SseEventSink sink;
    private final Sse sse;

    EventStream(WatchSession watch, SseEventSink sink, Sse sse) {
        this.watch = watch;
        this.sink = sink;
        this.sse = sse;
    }

    /** @throws BrokerException {@link Reason#BROKER_BUSY} */
    void start(long events) {
        if (!ROOM.tryAcquire()) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY,
                            "%d event streams are open at this node already; close one, or poll the overview"
                                    .formatted(STREAMS_MAX))
                    .retryAfter(INTERVAL);
        }
        Thread thread = new Thread(() -> run(events), "mq-events");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(long events) {
        try (sink) {
            for (long left = events; sendOverview() && left > 1; left--) {
                Thread.sleep(INTERVAL.toMillis());
            }
        } catch (CompletionException | IllegalStateException e) {
            LOG.log(Level.DEBUG, "The client of an event stream has gone", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ROOM.release();
        }
    }

    /** Answers false where the caller's credentials have ended, or the node stops; the last event says so. */
    private boolean sendOverview() {
        Sample sample;
        try {
            sample = watch.sample().join();
        } catch (BrokerException | CompletionException e) {
            send("problem", Problem.of(Failures.refusal(e, "the figures cannot be read")));
            return false;
        }
        send("overview", OverviewJson.Overview.of(sample, null));
        return true;
    }

    private void send(String name, Object content) {
        sink.send(sse.newEvent(name, JSON.toJson(content)))
                .toCompletableFuture()
                .join();
    }
}
