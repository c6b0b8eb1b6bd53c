package io.mq.core.search;

import io.mq.batch.Record;
import io.mq.core.message.Place;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What one request has found.
 *
 * @param scanned messages that it has looked at
 * @param remaining messages that have yet to be looked at
 * @param unsearched older messages that a tail has not looked at, although it has found fewer than it was to begin with
 * @param cursor to go on with; empty at the end of a search
 */
public record Findings(List<Hit> hits, long scanned, long remaining, long unsearched, Optional<String> cursor) {

    /** @param payloadBytes as it is stored; the record may have fewer */
    public record Hit(Place place, Instant appendTime, Record record, int payloadBytes) {}
}
