package io.mq.client.internal.producer;

import io.mq.client.MqException;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.PublishStreamInit;
import java.util.OptionalInt;

/**
 * Tracks the epoch of an idempotent producer. Each stream starts a new epoch, and names the epoch that it expects to
 * replace. Without that check, an abandoned stream that another node forwards late could fence the producer's newer
 * stream.
 *
 * <p>Confined to the event loop.
 */
final class ProducerEpochTracker {

    private static final String EPOCH = "epoch";

    /** The latest known epoch. If empty, the next stream replaces the current epoch unconditionally. */
    private OptionalInt latest;

    /** The number of streams that have tried to replace the latest epoch. At most one of them can succeed. */
    private int attempts;

    private ProducerEpochTracker(OptionalInt latest) {
        this.latest = latest;
    }

    /** Creates the state for a new, random producer id. */
    static ProducerEpochTracker ofNewNumber() {
        return new ProducerEpochTracker(OptionalInt.of(0));
    }

    /**
     * Creates the state for an id that the application chose. The first stream fences any producer that still uses the
     * id.
     */
    static ProducerEpochTracker ofGivenNumber() {
        return new ProducerEpochTracker(OptionalInt.empty());
    }

    /**
     * Adds the latest known epoch to the request. The server then opens the stream only if that is still the producer's
     * epoch.
     */
    void follow(PublishStreamInit.Builder init) {
        attempts++;
        latest.ifPresent(init::setAfterEpoch);
    }

    /** Records that a stream has opened with this epoch. */
    void begun(int epoch) {
        latest = OptionalInt.of(epoch);
        attempts = 0;
    }

    /**
     * Returns whether this producer was fenced by one of its own earlier attempts to open a stream. If so, adopts that
     * attempt's epoch, so that the next attempt can succeed.
     */
    boolean isOvertaken(MqException refusal) {
        if (!refusal.reason().equals(Reasons.PRODUCER_FENCED) || latest.isEmpty() || attempts < 2) {
            return false;
        }
        int next = latest.getAsInt() + 1;
        if (!Integer.toString(next).equals(refusal.metadata().get(EPOCH))) {
            return false;
        }
        begun(next);
        return true;
    }
}
