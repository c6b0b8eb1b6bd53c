package io.mq.jms.internal.consumer;

import io.mq.client.LeasedMessage;
import io.mq.client.MessagePlace;
import io.mq.client.SettleException;
import io.mq.jms.internal.destination.Source;
import io.mq.jms.internal.message.MessageDecoder;
import io.mq.jms.internal.message.MqMessage;
import java.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Takes a consumer's messages from its receiver, decodes them, and skips expired and repeated ones. */
final class MessageReader {
    /** A message with its lease. */
    record Delivery(LeasedMessage leased, MqMessage message) {}

    /** More than the broker reads ahead, so a returned message comes back before it is forgotten. */
    private static final int RETURNED_MAX = 10_000;

    private final Source source;
    private final MessageDecoder decoder;
    private final Acknowledgements acknowledgements;
    private final Clock clock;

    /** The messages that were returned as expired, oldest first. */
    private final SequencedSet<MessagePlace> returned = new LinkedHashSet<>();

    private final AtomicReference<LeasedMessage> putBack = new AtomicReference<>();

    MessageReader(Source source, MessageDecoder decoder, Acknowledgements acknowledgements, Clock clock) {
        this.source = source;
        this.decoder = decoder;
        this.acknowledgements = acknowledgements;
        this.clock = clock;
    }

    /** Returns the next message, or null if {@code poll} gives none. */
    Delivery next(Supplier<Optional<LeasedMessage>> poll) {
        while (true) {
            LeasedMessage leased =
                    Optional.ofNullable(putBack.getAndSet(null)).or(poll).orElse(null);
            if (leased == null) {
                return null;
            }
            if (acknowledgements.tryReplaceLease(leased)) {
                continue;
            }
            MqMessage message = decoder.decode(leased, source.destination());
            long expiration = message.getJMSExpiration();
            if (expiration == 0 || expiration > clock.millis() || !tryReturnExpired(leased)) {
                message.setAcknowledger(acknowledgements::acknowledge);
                return new Delivery(leased, message);
            }
        }
    }

    /**
     * Leaves the decision to the broker, since an ack could lose the message: dead letters and redriven messages do not
     * expire, and this machine's clock may be ahead. A message that the broker sends again is delivered.
     */
    private synchronized boolean tryReturnExpired(LeasedMessage leased) {
        if (leased.header("mq.dead.group").isPresent() || !returned.add(leased.place())) {
            return false;
        }
        if (returned.size() > RETURNED_MAX) {
            returned.removeFirst();
        }
        release(leased);
        return true;
    }

    /** Makes a message the next one again. */
    void putBack(Delivery delivery) {
        release(putBack.getAndSet(delivery.leased()));
    }

    /** Returns all undelivered messages to the broker. */
    void releaseAll() {
        // In this order, the receiver waits for both releases before it fetches again.
        release(putBack.getAndSet(null));
        source.receiver().releasePrefetched();
    }

    private void release(LeasedMessage leased) {
        if (leased != null) {
            var _ = source.receiver().settle(List.of(leased), SettleException.release());
        }
    }
}
