package io.mq.core.objectstore;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Identifies the data of one node or cluster in an object store. A restore or recovery starts a new history, so that
 * the new cluster and the old one never write or delete each other's objects.
 *
 * <p>{@code docs/reference/store-format.md} describes the keys.
 *
 * @param id a random number other than 0
 */
public record History(long id) {

    public static History random(RandomGenerator random) {
        return new History(random.nextLong(1, 1L << 48));
    }

    /** Parses the result of {@link #toString}. */
    public static History parse(String text) {
        return new History(HexFormat.fromHexDigitsToLong(text));
    }

    /** Returns the key for a name or prefix within this history. */
    public String key(String name) {
        return this + "/" + name;
    }

    /** Returns the sizes of the objects under a prefix, by their names within this history. */
    public Map<String, Long> list(ObjectStore store, String prefix) throws IOException {
        int nameStart = key("").length();
        Map<String, Long> sizes = new HashMap<>();
        store.list(key(prefix), (key, bytes) -> sizes.put(key.substring(nameStart), bytes));
        return sizes;
    }

    @Override
    public String toString() {
        return "%012x".formatted(id);
    }
}
