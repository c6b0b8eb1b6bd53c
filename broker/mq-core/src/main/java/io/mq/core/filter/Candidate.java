package io.mq.core.filter;

import io.mq.batch.Record;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * The message that a filter is evaluated against.
 *
 * @param fields null unless the filter belongs to a search
 */
record Candidate(Record record, long appendTimeMillis, long attempt, Supplier<String> id, SearchNames.Fields fields) {

    /** Returns the value of the last header with this name, or null if there is none. */
    String header(String name) {
        return record.lastHeaderValue(name);
    }

    /** Returns the key decoded as UTF-8, or null if the message has no key. */
    String key() {
        return record.key()
                .map(key -> StandardCharsets.UTF_8.decode(key.duplicate()).toString())
                .orElse(null);
    }
}
