package io.mq.core.broker.publish;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.BitSet;
import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Creates the error of a {@link BulkPublish}. If any message is or may be stored, the reason is OUTCOME_UNKNOWN, because
 * clients repeat the whole request after a reason such as BROKER_BUSY.
 */
final class BulkFailure {

    private BulkFailure() {}

    /**
     * Returns one part's error if nothing was stored, and otherwise an error that lists the affected messages.
     *
     * @param parts the number of each message's part, in the order of the request
     * @param failures the errors by part; not empty
     */
    static BrokerException of(int[] parts, Map<Integer, BrokerException> failures) {
        BitSet refused = new BitSet();
        BitSet unknown = new BitSet();
        for (int i = 0; i < parts.length; i++) {
            BrokerException failure = failures.get(parts[i]);
            if (failure != null) {
                boolean mayBeStored = failure.reason() == Reason.OUTCOME_UNKNOWN || failure.reason() == Reason.INTERNAL;
                (mayBeStored ? unknown : refused).set(i + 1);
            }
        }
        BrokerException cause = failures.get(Collections.min(failures.keySet()));
        if (refused.cardinality() == parts.length) {
            return cause;
        }
        int stored = parts.length - refused.cardinality() - unknown.cardinality();
        return BrokerException.of(
                Reason.OUTCOME_UNKNOWN,
                "%d of %d messages are confirmed; send again those in metadata.refused, and those in metadata.unknown if duplicates are acceptable. The cause: %s"
                        .formatted(stored, parts.length, cause.getMessage()),
                Map.of(
                        "stored",
                        Integer.toString(stored),
                        "refused",
                        ranges(refused),
                        "unknown",
                        ranges(unknown),
                        "cause",
                        cause.reason().name()));
    }

    /** Formats the numbers like {@code 2,5-7}. */
    private static String ranges(BitSet numbers) {
        StringJoiner ranges = new StringJoiner(",");
        int first = numbers.nextSetBit(0);
        while (first >= 0) {
            int last = numbers.nextClearBit(first) - 1;
            ranges.add(first == last ? Integer.toString(first) : first + "-" + last);
            first = numbers.nextSetBit(last + 1);
        }
        return ranges.toString();
    }
}
