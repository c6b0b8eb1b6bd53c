package io.mq.bench.calls;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How a new server started.
 *
 * @param startSeconds the time from its launch until it was ready
 * @param loadDelaySeconds the time from ready to the first request, in which the topic is created
 * @param perSecond the rate in the 2 s after ready, which include that delay
 */
record FirstSeconds(double startSeconds, double loadDelaySeconds, double perSecond) {

    private static final int SECONDS = 2;

    /**
     * Counts the responses that arrived in time.
     *
     * @param log h2load's lines: a request's start in microseconds since the epoch, its status and its microseconds
     * @param failures the failures in the whole log. All are deducted, because gRPC's do not show in the status.
     */
    static FirstSeconds of(Instant launched, Instant ready, List<String> log, long failures) {
        long readyMicros = ChronoUnit.MICROS.between(Instant.EPOCH, ready);
        double delayMicros = Double.POSITIVE_INFINITY;
        long responses = 0;
        for (String line : log) {
            String[] columns = line.split("\t", -1);
            long sentMicros = Long.parseLong(columns[0]) - readyMicros;
            delayMicros = Math.min(delayMicros, (double) sentMicros);
            if (sentMicros + Long.parseLong(columns[2]) <= TimeUnit.SECONDS.toMicros(SECONDS)) {
                responses++;
            }
        }
        return new FirstSeconds(
                Duration.between(launched, ready).toMillis() / 1e3,
                delayMicros / 1e6,
                (double) Math.max(0, responses - failures) / SECONDS);
    }
}
