package io.mq.core.backlog;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.RetryPolicy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A circuit breaker that keeps a broken consumer from dead-lettering a whole partition. While the breaker is tripped,
 * only single trial messages are leased, to test whether processing succeeds again.
 */
final class CircuitBreaker {
    static final int KEYS = 100;
    static final int KEY_HEAP_BYTES = 72;
    private static final long TRIAL_MILLIS = 10_000;

    /**
     * The minimum number of failed keys that trips the breaker. Fewer failures suggest bad messages rather than a
     * broken consumer. If the group's failure rate threshold ({@code brake_percent}) is below this number, the minimum
     * is {@code brake_percent + 1} instead.
     */
    private static final int FAILED_KEYS_MIN = 10;

    /**
     * When a trial message succeeds, this many of the recorded failures are turned into successes. With the default
     * settings, two successful trials close the breaker. If the consumer still fails nine messages in ten, the breaker
     * soon trips again.
     */
    private static final int FAILURES_CLEARED_PER_TRIAL = 10;

    /**
     * The latest outcome of each recently settled message key, oldest first. True means a permanent failure. Keys are
     * tracked only after a failure, so the map is empty in a healthy queue.
     */
    private final SequencedMap<Long, Boolean> recent = new LinkedHashMap<>();

    /**
     * The number of acks before the first failure in {@link #recent}. While nothing fails, the breaker only counts acks
     * and does not track their keys. Each counted ack enters the failure rate as one successful key, so that a few bad
     * messages after many good ones do not trip the breaker. The count drops by one for each outcome added to
     * {@code recent}, so that {@code earlierAcks + recent.size() <= KEYS}.
     */
    private int earlierAcks;

    private int failures;
    private long nextTrial;

    boolean isOpen(RetryPolicy retries) {
        int percent = retries.brakePercent();
        return failures >= Math.min(FAILED_KEYS_MIN, percent + 1)
                && 100 * failures > percent * (earlierAcks + recent.size());
    }

    /** Returns the number of messages that may be leased now. */
    int allowance(RetryPolicy retries, long now) {
        if (!isOpen(retries)) {
            return Integer.MAX_VALUE;
        }
        return now >= nextTrial ? 1 : 0;
    }

    void leased(RetryPolicy retries, long now) {
        if (isOpen(retries)) {
            nextTrial = now + TRIAL_MILLIS;
        }
    }

    void failed(Slot slot) {
        recordOutcome(keyOf(slot), true);
    }

    void succeeded(Slot slot, RetryPolicy retries) {
        if (failures == 0) {
            earlierAcks = Math.min(earlierAcks + 1, KEYS);
            return;
        }
        if (isOpen(retries)) {
            clearOldestFailures();
            nextTrial = 0;
        }
        recordOutcome(keyOf(slot), false);
        if (failures == 0) {
            reset();
        }
    }

    private void clearOldestFailures() {
        int left = Math.max(0, failures - FAILURES_CLEARED_PER_TRIAL);
        for (Map.Entry<Long, Boolean> each : recent.entrySet()) {
            if (failures > left && each.setValue(false)) {
                failures--;
            }
        }
    }

    void reset() {
        earlierAcks += recent.size() - failures;
        recent.clear();
        failures = 0;
        nextTrial = 0;
    }

    private static long keyOf(Slot slot) {
        return slot.key == Slot.NO_KEY ? slot.offset : slot.key;
    }

    private void recordOutcome(long key, boolean hasFailed) {
        earlierAcks = Math.max(0, earlierAcks - 1);
        forget(key);
        if (recent.size() == KEYS) {
            forget(recent.firstEntry().getKey());
        }
        recent.put(key, hasFailed);
        failures += hasFailed ? 1 : 0;
    }

    private void forget(long key) {
        failures -= Boolean.TRUE.equals(recent.remove(key)) ? 1 : 0;
    }

    int heapBytes() {
        return recent.size() * KEY_HEAP_BYTES;
    }

    void pack(Packer out) {
        out.add(nextTrial)
                .addAll(recent.entrySet(), each -> out.add(each.getKey()).add(each.getValue()))
                .add(earlierAcks);
    }

    void load(Unpacker in) {
        nextTrial = in.nextLong();
        for (int rest = in.nextInt(); rest > 0; rest--) {
            recordOutcome(in.nextLong(), in.nextFlag());
        }
        earlierAcks = in.nextInt();
    }
}
