package io.mq.core.filter;

import io.mq.batch.Record;
import java.nio.charset.StandardCharsets;

/** What a filter sees of a message. */
record Candidate(Record record, long appendTimeMillis, long attempt) {

    /** The value of the last header of this name, or null. */
    String header(String name) {
        return record.lastHeaderValue(name);
    }

    /** Null where the message has none. */
    String key() {
        return record.key()
                .map(key -> StandardCharsets.UTF_8.decode(key.duplicate()).toString())
                .orElse(null);
    }
}
