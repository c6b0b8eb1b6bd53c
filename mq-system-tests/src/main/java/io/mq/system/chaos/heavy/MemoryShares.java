package io.mq.system.chaos.heavy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the shares of a node's memory budget from its metrics. */
final class MemoryShares {

    private static final Pattern USED = gauge("mq_memory_used_bytes");
    private static final Pattern LIMIT = gauge("mq_memory_limit_bytes");

    /** A share admits one request that does not fit, and corrects estimates later: the largest message, twice. */
    private static final long OVERSHOOT_BYTES_MAX = 2L * Topic.MESSAGE_BYTES_MAX;

    /** A body that is larger than its share passes alone, and is charged for the four copies that REST makes of it. */
    private static final long LARGEST_BODY_BYTES = 4L * Topic.MESSAGE_BYTES_MAX;

    private MemoryShares() {}

    private static Pattern gauge(String name) {
        return Pattern.compile("^" + name + "\\{share=\"([^\"]+)\"} (\\S+)$", Pattern.MULTILINE);
    }

    /** A sentence for each share that is over its limit; none for a version without these metrics. */
    static List<String> findExceeded(String metrics) {
        Map<String, Long> limits = byShare(LIMIT, metrics);
        // The budget reserves half as much again for queues, in which paused partitions go on slowly.
        limits.computeIfPresent("queue-state", (share, limit) -> limit + limit / 2);
        limits.replaceAll((share, limit) -> share.startsWith("http-") ? Math.max(limit, LARGEST_BODY_BYTES) : limit);
        return byShare(USED, metrics).entrySet().stream()
                .filter(used ->
                        used.getValue() - OVERSHOOT_BYTES_MAX > limits.getOrDefault(used.getKey(), Long.MAX_VALUE))
                .map(used -> "the share '%s' uses %d bytes of %d"
                        .formatted(used.getKey(), used.getValue(), limits.get(used.getKey())))
                .toList();
    }

    private static Map<String, Long> byShare(Pattern gauge, String metrics) {
        Map<String, Long> bytes = new TreeMap<>();
        gauge.matcher(metrics)
                .results()
                .forEach(line -> bytes.put(line.group(1), (long) Double.parseDouble(line.group(2))));
        return bytes;
    }
}
