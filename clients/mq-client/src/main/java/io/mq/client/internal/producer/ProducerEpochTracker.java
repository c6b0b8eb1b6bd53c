package io.mq.client.internal.producer;

import io.mq.batch.TemporaryProducers;
import io.mq.client.MqException;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.PublishStreamInit;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Tracks the epoch of an idempotent producer. Opening a stream increments the epoch, which fences the producer's
 * earlier streams.
 *
 * <p>The increment is a compare-and-set: the request contains the latest epoch that the producer knows, and the server
 * rejects the request if the epoch has changed. Otherwise an abandoned request that reaches the leader late could fence
 * the stream that the producer is now using.
 *
 * <p>Confined to the event loop.
 */
final class ProducerEpochTracker {

    private static final String EPOCH = "epoch";

    /** The latest known epoch. If it is empty, the server opens the next stream without checking the epoch. */
    private OptionalInt latest;

    /**
     * The number of attempts to open a stream since {@code latest} was set. They all expect the same epoch, so at most
     * one of them can succeed.
     */
    private int attempts;

    /** Whether the producer has yet to take its id over from any earlier producer. */
    private boolean isTakingOver;

    private ProducerEpochTracker(OptionalInt latest, boolean isTakingOver) {
        this.isTakingOver = isTakingOver;
        this.latest = latest;
    }

    /** Creates a tracker for a randomly generated producer id. Such an id is unused, so it can start at any epoch. */
    static ProducerEpochTracker forRandomId(Duration deliveryTimeout) {
        boolean isTemporary = deliveryTimeout.compareTo(TemporaryProducers.RETRY_TIME_MAX) <= 0;
        return new ProducerEpochTracker(OptionalInt.of(isTemporary ? TemporaryProducers.EPOCH_BASE : 0), false);
    }

    /**
     * Creates a tracker for a producer id that the application chose. The id's epoch is unknown, so the tracker
     * learns it from a refusal. The first stream then fences any other producer with that id.
     */
    static ProducerEpochTracker forExplicitId() {
        return new ProducerEpochTracker(OptionalInt.of(0), true);
    }

    /**
     * Adds the latest known epoch to the request. The server then opens the stream only if that is still the producer's
     * epoch.
     */
    void addExpectedEpoch(PublishStreamInit.Builder init) {
        attempts++;
        latest.ifPresent(init::setAfterEpoch);
    }

    /** Returns whether the epoch is known. Before the first stream, this means that the id has never been used. */
    boolean isKnown() {
        return latest.isPresent() && !isTakingOver;
    }

    /** Records that a stream has opened with this epoch. */
    void onStreamOpened(int epoch) {
        latest = OptionalInt.of(epoch);
        attempts = 0;
        isTakingOver = false;
    }

    /**
     * Returns whether a {@code PRODUCER_FENCED} error was caused by this producer itself. That happens when an earlier
     * attempt to open a stream incremented the epoch, but the producer never saw the response. In that case, this
     * method adopts the new epoch so that the next attempt can succeed. Before its first stream, a producer with a
     * chosen id adopts any epoch.
     */
    boolean tryRecoverFromSelfFencing(MqException refusal) {
        if (!refusal.reason().equals(Reasons.PRODUCER_FENCED) || latest.isEmpty()) {
            return false;
        }
        if (isTakingOver && refusal.metadata().containsKey(EPOCH)) {
            int reported = Integer.parseInt(refusal.metadata().get(EPOCH));
            // A lower epoch means that the shards disagree, which the server repairs only without the epoch check.
            latest = reported > latest.getAsInt() ? OptionalInt.of(reported) : OptionalInt.empty();
            return true;
        }
        int next = latest.getAsInt() + 1;
        if (attempts < 2 || !Integer.toString(next).equals(refusal.metadata().get(EPOCH))) {
            return false;
        }
        onStreamOpened(next);
        return true;
    }
}
