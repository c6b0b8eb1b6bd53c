package io.mq.client;

import io.mq.proto.ConsumeReady;
import java.time.Duration;

/** Finds out that the server of a consumer's stream has fallen silent. Confined to the loop. */
final class SilenceWatch {

    /** After this many heartbeat intervals of silence, the server counts as lost. */
    private static final int SILENT_INTERVALS_MAX = 2;

    private final ClientLoop loop;
    private final LastingStream<?> stream;
    private ClientLoop.Timer timer = () -> {};
    private long heardNanos;

    /** @param stream is restarted where its server is silent */
    SilenceWatch(ClientLoop loop, LastingStream<?> stream) {
        this.loop = loop;
        this.stream = stream;
    }

    void start(ConsumeReady ready) {
        stop();
        Duration interval = Times.of(ready.getHeartbeatInterval());
        if (!interval.isZero()) {
            timer = loop.every(interval, () -> {
                if (System.nanoTime() - heardNanos > SILENT_INTERVALS_MAX * interval.toNanos()) {
                    stream.restart("the server is silent");
                }
            });
        }
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    void stop() {
        timer.cancel();
    }
}
