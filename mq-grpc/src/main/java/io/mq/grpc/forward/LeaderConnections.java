package io.mq.grpc.forward;

import io.mq.core.cluster.Leadership;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Holds a client connection's {@link LeaderConnection} for each shard. Confined to the client's event loop. */
final class LeaderConnections {

    private final Forwarding forwarding;
    private final EventLoop loop;
    private final Map<Leadership, LeaderConnection> byLeadership = new HashMap<>();

    LeaderConnections(Forwarding forwarding, EventLoop loop) {
        this.forwarding = forwarding;
        this.loop = loop;
    }

    LeaderConnection to(Leadership leadership) {
        return byLeadership.computeIfAbsent(leadership, led -> new LeaderConnection(forwarding, led, loop));
    }

    /** Runs the task on the client's event loop, immediately if that is the current thread. */
    void run(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    Collection<LeaderConnection> all() {
        return byLeadership.values();
    }
}
