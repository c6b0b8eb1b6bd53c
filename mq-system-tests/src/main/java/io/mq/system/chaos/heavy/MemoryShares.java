package io.mq.system.chaos.heavy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** Checks the shares of a node's memory budget, as {@code GET /api/v1/node} reports them. */
final class MemoryShares {

    /**
     * A share admits one request beyond its limit and corrects estimates later, so it may overshoot by two maximum-size
     * messages.
     */
    private static final long OVERSHOOT_BYTES_MAX = 2L * Topic.MESSAGE_BYTES_MAX;

    /** A body that exceeds its share is admitted alone, and is charged for the four copies that REST makes of it. */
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
            // The budget reserves an extra 50% for queues, with which paused partitions make slow progress.
            return limit + limit / 2;
        }
        return share.startsWith("http-") ? Math.max(limit, LARGEST_BODY_BYTES) : limit;
    }
}
