package io.mq.web.transport;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/** The limits on queues of HTTP requests that empty by themselves within seconds. See also {@link HttpPermits}. */
public enum HttpLimit {
    CONSISTENT_READS("http-consistent-reads", "REST reads are waiting for the cluster"),
    SERIAL_REQUESTS("http-serial-requests", "requests for this resource are waiting");

    private final String label;
    private final String counted;

    HttpLimit(String label, String counted) {
        this.label = label;
        this.counted = counted;
    }

    public BrokerException refusal(long max) {
        return BrokerException.of(
                        Reason.BROKER_BUSY,
                        "%d %s at this node, which is the limit '%s'; try again later".formatted(max, counted, label),
                        Map.of("limit", label, "max", Long.toString(max)))
                .retryAfter(Duration.ofSeconds(1));
    }
}
