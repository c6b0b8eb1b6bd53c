package io.mq.bench.features;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Describes messages that are numbered from 0. A payload is ASCII text that starts with its number.
 *
 * @param keys the number of different keys, or 0 for messages without a key
 * @param hasIds whether each message has a deduplication id
 * @param delayMin zero for messages that are due at once
 * @param jitter the range over which delays are scattered
 */
record Messages(
        int count, int bytes, int keys, boolean hasPriorities, boolean hasIds, Duration delayMin, Duration jitter) {

    static final int DIGITS = 8;

    private static final int NUMBER_BASE = 100_000_000;

    /** Returns plain messages of 100 B. */
    static Messages of(int count) {
        return of(count, 100);
    }

    static Messages of(int count, int bytes) {
        return new Messages(count, Math.max(bytes, DIGITS), 0, false, false, Duration.ZERO, Duration.ZERO);
    }

    Messages withKeys(int different) {
        return new Messages(count, bytes, different, hasPriorities, hasIds, delayMin, jitter);
    }

    Messages withPriorities() {
        return new Messages(count, bytes, keys, true, hasIds, delayMin, jitter);
    }

    Messages withIds() {
        return new Messages(count, bytes, keys, hasPriorities, true, delayMin, jitter);
    }

    Messages withDelay(Duration min, Duration range) {
        return new Messages(count, bytes, keys, hasPriorities, hasIds, min, range);
    }

    /** Returns the digits with which a payload starts. */
    static String digits(int number) {
        return Integer.toString(NUMBER_BASE + number).substring(1);
    }

    String text(int number) {
        return digits(number) + "x".repeat(bytes - DIGITS);
    }

    byte[] payload(int number) {
        return text(number).getBytes(StandardCharsets.US_ASCII);
    }

    Optional<String> key(int number) {
        return keys == 0 ? Optional.empty() : Optional.of("k" + number % keys);
    }

    Optional<Integer> priority(int number) {
        return hasPriorities ? Optional.of(number % 10) : Optional.empty();
    }

    Optional<String> id(int number) {
        return hasIds ? Optional.of(digits(number)) : Optional.empty();
    }

    Optional<Duration> delay(int number) {
        return delayMin.isZero()
                ? Optional.empty()
                : Optional.of(delayMin.plusMillis(new SplittableRandom(number).nextLong(jitter.toMillis() + 1)));
    }
}
