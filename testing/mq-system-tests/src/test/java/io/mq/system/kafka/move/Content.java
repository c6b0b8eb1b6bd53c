package io.mq.system.kafka.move;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Headers;

/** What a move must preserve of a record. Timestamps are unique and rise, so they identify records on both sides. */
record Content(long timestamp, String key, HashCode value, String headers) {

    static Content of(long timestamp, String key, String value, Headers headers) {
        return new Content(
                timestamp,
                key,
                value == null ? null : Hashing.sha256().hashUnencodedChars(value),
                Arrays.stream(headers.toArray())
                        .map(header -> header.key() + Arrays.toString(header.value()))
                        .collect(Collectors.joining()));
    }
}
