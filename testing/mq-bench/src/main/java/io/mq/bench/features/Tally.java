package io.mq.bench.features;

import io.mq.bench.process.Polling;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.IntPredicate;

/** Counts the {@link Messages} that a consumer receives, and fails on a wrong, repeated or missing one. */
final class Tally {

    /** How long a consumer waits at a time. */
    static final Duration POLL = Duration.ofSeconds(1);

    private final int expected;
    private final IntPredicate isWanted;
    private final BitSet seen = new BitSet();
    private final long startNanos = System.nanoTime();
    private int count;

    Tally(int expected) {
        this(expected, number -> true);
    }

    Tally(int expected, IntPredicate isWanted) {
        this.expected = expected;
        this.isWanted = isWanted;
    }

    /** Counts a payload, and returns its number. */
    int add(String payload) {
        int number = Integer.parseInt(payload, 0, Messages.DIGITS, 10);
        if (seen.get(number) || !isWanted.test(number) || ++count > expected) {
            throw new IllegalStateException("message %d is repeated or unexpected".formatted(number));
        }
        seen.set(number);
        return number;
    }

    int add(ByteBuffer payload) {
        byte[] digits = new byte[Messages.DIGITS];
        payload.get(payload.position(), digits);
        return add(new String(digits, StandardCharsets.US_ASCII));
    }

    /** Returns the number of messages that have not arrived yet, or fails if they are overdue. */
    int missing() {
        if (count < expected && System.nanoTime() - startNanos > Polling.TIMEOUT.toNanos()) {
            throw new IllegalStateException("only %,d of %,d messages arrived".formatted(count, expected));
        }
        return expected - count;
    }
}
