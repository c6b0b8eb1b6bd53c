package io.mq.system.chaos.heavy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** Checks the shares of a node's memory budget, as {@code GET /api/v1/node} reports them. */
final class MemoryShares {

    /**
     * How far a memory share may exceed its limit: two messages of the maximum size. A share admits one request beyond
     * its limit, and it admits requests by estimated sizes that are corrected later.
     */
    private static final long OVERSHOOT_BYTES_MAX = 2L * Topic.MESSAGE_BYTES_MAX;

    /**
     * The memory charged for the largest HTTP request body, of which the REST API makes four copies. Such a body may
     * exceed the limit of its memory share, and is then admitted only by itself.
     */
    private static final long LARGEST_BODY_BYTES = 4L * Topic.MESSAGE_BYTES_MAX;

    private MemoryShares() {}

    /** Describes each share that exceeds its limit. The list is empty for a version without a memory budget. */
    static List<String> findExceeded(JsonObject node) {
        List<String> exceeded = new ArrayList<>();
        if (!node.has("memory")) {
            return exceeded;
        }
        for (JsonElement element : node.getAsJsonArray("memory")) {
            JsonObject share = element.getAsJsonObject();
            String name = share.get("name").getAsString();
            long used = share.get("usedBytes").getAsLong();
            long reserved = reserved(name, share.get("limitBytes").getAsLong());
            if (used - OVERSHOOT_BYTES_MAX > reserved) {
                exceeded.add("the share '%s' uses %d bytes of %d".formatted(name, used, reserved));
            }
        }
        return exceeded;
    }

    private static long reserved(String share, long limit) {
        if (share.equals("queue-state")) {
            // The memory budget reserves 50% above this share's limit. Paused queue partitions use the reserve to make
            // slow progress.
            return limit + limit / 2;
        }
        return share.startsWith("http-") ? Math.max(limit, LARGEST_BODY_BYTES) : limit;
    }
}
