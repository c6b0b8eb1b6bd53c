package io.mq.system.chaos.heavy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** Checks the shares of a node's memory budget, as {@code GET /api/v1/node} reports them. */
final class MemoryShares {

    /** A share admits one request that does not fit, and corrects estimates later: the largest message, twice. */
    private static final long OVERSHOOT_BYTES_MAX = 2L * Topic.MESSAGE_BYTES_MAX;

    /** A body that is larger than its share passes alone, and is charged for the four copies that REST makes of it. */
    private static final long LARGEST_BODY_BYTES = 4L * Topic.MESSAGE_BYTES_MAX;

    private MemoryShares() {}

    /** A sentence for each share that is over its limit; none for a version without a budget. */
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
            // The budget reserves half as much again for queues, in which paused partitions go on slowly.
            return limit + limit / 2;
        }
        return share.startsWith("http-") ? Math.max(limit, LARGEST_BODY_BYTES) : limit;
    }
}
