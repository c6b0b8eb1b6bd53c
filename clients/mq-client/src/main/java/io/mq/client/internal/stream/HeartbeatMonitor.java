package io.mq.client.internal.stream;

import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeReady;
import java.time.Duration;

/** Restarts a consumer's or worker's stream when the server stops sending heartbeats. Confined to the event loop. */
public final class HeartbeatMonitor {

    /** The server counts as unresponsive after this many heartbeat intervals without a message. */
    private static final int MISSED_HEARTBEATS_MAX = 2;

    private final ClientLoop loop;
    private final ReconnectingStream<?> stream;
    private ClientLoop.Timer timer = () -> {};

    /** Counts checks rather than time, so that a pause of this process does not look like a silent server. */
    private int checksSinceMessage;

    /**
     * Creates a monitor that is not running yet.
     *
     * @param stream the stream to restart if its server stops responding
     */
    public HeartbeatMonitor(ClientLoop loop, ReconnectingStream<?> stream) {
        this.loop = loop;
        this.stream = stream;
    }

    public void start(ConsumeReady ready) {
        stop();
        Duration interval = Times.of(ready.getHeartbeatInterval());
        if (!interval.isZero()) {
            timer = loop.every(interval, () -> {
                if (++checksSinceMessage > MISSED_HEARTBEATS_MAX) {
                    stream.restart("the server stopped sending heartbeats");
                }
            });
        }
    }

    public void onMessageReceived() {
        checksSinceMessage = 0;
    }

    public void stop() {
        timer.cancel();
    }
}
