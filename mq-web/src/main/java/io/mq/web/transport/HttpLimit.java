package io.mq.web.transport;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/** The HTTP limits that are not shares of the memory budget. */
public enum HttpLimit {
    CONNECTIONS(
            "http-connections", "HTTP connections are open", "reuse or close connections, or raise the heap (-Xmx)"),
    REQUESTS("http-open-requests", "HTTP requests are open", "try again later, or use gRPC"),
    LONG_POLLS(
            "http-long-polls",
            "REST requests wait for messages",
            "try again later, consume over gRPC, or raise the heap (-Xmx)"),
    HEADERS(
            "http-headers",
            "bytes may be used for the URLs and headers of open requests",
            "try again later, or raise the heap (-Xmx)"),
    CONSISTENT_READS("http-consistent-reads", "REST reads are waiting for the cluster", "try again later"),
    SERIAL_REQUESTS("http-serial-requests", "requests for this resource are waiting", "try again later");

    private final String label;
    private final String counted;
    private final String advice;

    HttpLimit(String label, String counted, String advice) {
        this.label = label;
        this.counted = counted;
        this.advice = advice;
    }

    public BrokerException refusal(long max) {
        return BrokerException.of(
                        Reason.BROKER_BUSY,
                        "%d %s at this node, which is the limit '%s'; %s".formatted(max, counted, label, advice),
                        Map.of("limit", label, "max", Long.toString(max)))
                .retryAfter(Duration.ofSeconds(1));
    }
}
