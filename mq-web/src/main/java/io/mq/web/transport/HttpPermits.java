package io.mq.web.transport;

import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity.Description;
import io.mq.core.capacity.Permits;

/** The limits on HTTP requests that a client can keep open for long. */
public record HttpPermits(Permits longPolls, Permits eventStreams, Permits exports) {

    /** Each event stream builds its own overview in every interval. */
    private static final int EVENT_STREAMS_MAX = 32;

    /** Each export reads from disk at full speed, on the threads that also deliver messages. */
    private static final int EXPORTS_MAX = 4;

    static HttpPermits create(Capacities capacities, long longPollsMax) {
        var longPolls = new Description(
                "http-long-polls",
                "REST requests that wait for messages",
                "try again later, consume over gRPC, or raise the heap (-Xmx)");
        var eventStreams = new Description("http-event-streams", "event streams", "close one, or poll the overview");
        var exports = new Description("http-exports", "exports", "retry later, or list the messages page by page");
        return new HttpPermits(
                new Permits(capacities, longPolls, longPollsMax),
                new Permits(capacities, eventStreams, EVENT_STREAMS_MAX),
                new Permits(capacities, exports, EXPORTS_MAX));
    }
}
