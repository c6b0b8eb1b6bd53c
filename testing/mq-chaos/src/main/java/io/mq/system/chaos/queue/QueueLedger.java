package io.mq.system.chaos.queue;

import com.google.protobuf.ByteString;
import io.mq.proto.Message;
import io.mq.proto.PublishResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement.Action;
import io.mq.system.chaos.workload.Findings;
import io.mq.system.chaos.workload.QueueReport;
import io.mq.system.chaos.workload.QueueReport.Count;
import io.mq.system.chaos.workload.TestMessage;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the requests and responses of a queue's producers and workers, and compares them with the topic and its dead
 * letters. Thread-safe.
 *
 * <p>A request without a response may or may not have taken effect. This class reports a violation only if the server's
 * behavior is wrong for every possible outcome and order of such requests (see {@link MessageHistory}). Each violation
 * is reported once.
 */
final class QueueLedger {

    private final long seed;
    private final Map<Place, MessageHistory> histories = new HashMap<>();

    /**
     * The partition and offset that the server returned for each published message. A scheduled message has offset -1.
     */
    private final Map<TestMessage, Place> acknowledgedPositions = new HashMap<>();

    /** The topic's messages, in offset order within each partition. */
    private final Map<Place, Stored> stored = new LinkedHashMap<>();

    /** The message that was first read at each partition and offset. Later reads must return the same message. */
    private final Map<Place, TestMessage> contents = new HashMap<>();

    private final Set<Place> damaged = new HashSet<>();
    private final Set<List<Object>> reported = new HashSet<>();
    private final Map<Count, Long> counts = new EnumMap<>(Map.of(Count.DELIVERED, 0L));
    private long ticks;

    private record Place(int partition, long offset) {

        static Place of(Message message) {
            return new Place(message.getPartition(), message.getOffset());
        }

        @Override
        public String toString() {
            return "partition %d, offset %d".formatted(partition, offset);
        }
    }

    /** A stored message. The key is empty if the message has no key. */
    private record Stored(TestMessage content, ByteString key) {}

    QueueLedger(long seed) {
        this.seed = seed;
    }

    /** Advances the logical clock and returns its value. The clock is a counter that orders the recorded events. */
    synchronized long now() {
        return ++ticks;
    }

    synchronized void count(Count count) {
        counts.merge(count, 1L, Long::sum);
    }

    synchronized void published(TestMessage message, PublishResponse response) {
        acknowledgedPositions.put(message, new Place(response.getPartition(), response.getOffset()));
        if (response.getOffset() < 0) {
            count(Count.SCHEDULED);
        }
    }

    /**
     * Records a delivery.
     *
     * @param askedAt the logical time just before the worker started the call that returned the message
     */
    synchronized MessageHistory.Delivery delivered(Message message, long askedAt) {
        MessageHistory.Delivery delivery =
                new MessageHistory.Delivery(message.getToken(), message.getDeliveryAttempt(), askedAt, now());
        observe(Place.of(message), message).add(delivery);
        count(Count.DELIVERED);
        return delivery;
    }

    /** Records that the server may end this lease without counting an attempt. */
    synchronized void allowRevocation(MessageHistory.Delivery delivery) {
        delivery.allowRevocation();
    }

    /** Records a settlement. Call this before each attempt to send it. */
    synchronized void settling(MessageHistory.Delivery delivery, Action action) {
        delivery.sent(action, now());
    }

    /** Records the result of a settlement, and returns whether its outcome is known. */
    synchronized boolean settled(MessageHistory.Delivery delivery, SettleResult result) {
        if (result.getFailed().getReason().equals("LEASE_LOST")) {
            delivery.refused();
            count(Count.LEASES_LOST);
            return true;
        }
        if (result.hasFailed()) {
            return false;
        }
        delivery.answered(now());
        if (result.getAction() == Action.ACK) {
            count(Count.ACKED);
        } else if (result.getAction() == Action.NACK) {
            count(Count.NACKED);
        }
        return true;
    }

    /** Records a message that was read from the topic. Each partition must be recorded in offset order. */
    synchronized void stored(Message message) {
        var _ = observe(Place.of(message), message);
        stored.put(Place.of(message), new Stored(TestMessage.claimedBy(message.getPayload(), seed), message.getKey()));
    }

    synchronized void deadLetter(Message deadLetter) {
        Place origin = new Place(
                Integer.parseInt(deadLetter.getHeadersOrThrow("mq.dead.partition")),
                Long.parseLong(deadLetter.getHeadersOrThrow("mq.dead.offset")));
        MessageHistory.DeadLetter details = new MessageHistory.DeadLetter(
                deadLetter.getHeadersOrThrow("mq.dead.cause"),
                Integer.parseInt(deadLetter.getHeadersOrThrow("mq.dead.attempts")));
        if (observe(origin, deadLetter).add(deadLetter.getOffset(), details)) {
            count(Count.DEAD);
        }
    }

    private MessageHistory observe(Place place, Message message) {
        TestMessage content = TestMessage.claimedBy(message.getPayload(), seed);
        if (!content.is(message.getPayload())
                || !contents.computeIfAbsent(place, first -> content).equals(content)) {
            damaged.add(place);
        }
        return histories.computeIfAbsent(place, first -> new MessageHistory());
    }

    /**
     * Checks all recorded events and reports violations. The caller must first read the topic and its dead letters, and
     * no client may have been active since that read began.
     *
     * @param isDrained whether all messages are due and the group has nothing left to deliver
     */
    synchronized void audit(boolean isDrained, Findings findings) {
        auditTopic(isDrained, findings);
        // Check key order and missing dead letters only after the queue is drained. Before that, a dead letter may not
        // be written yet, although the server has already delivered the next message with the same key.
        if (isDrained) {
            auditKeys(findings);
        }
        histories.forEach((place, history) -> {
            if ((damaged.contains(place) || !stored.containsKey(place)) && isNew("damaged", place)) {
                findings.lost(1, place + " is damaged, missing or changed");
            }
            if (isDrained && (history.lacksDeadLetter() || !history.mayBeFinished()) && isNew("lost", place)) {
                findings.lost(1, "%s is neither acked nor among the dead letters: %s".formatted(place, history));
            }
            if (history.isRedelivered()) {
                reportOnce(Count.REDELIVERED, place, findings);
            }
            if (history.isWronglyDead()) {
                reportOnce(Count.WRONGLY_DEAD, place, findings);
            }
        });
    }

    private void auditTopic(boolean isDrained, Findings findings) {
        Map<TestMessage, Place> places = new HashMap<>();
        stored.forEach((place, message) -> {
            Place twin = places.putIfAbsent(message.content, place);
            if (twin != null && isNew("twice", place)) {
                findings.reordered("%s duplicates the message at %s, which was sent only once".formatted(place, twin));
            }
        });
        acknowledgedPositions.forEach((message, place) -> {
            boolean isKept =
                    place.offset < 0 ? !isDrained || places.containsKey(message) : place.equals(places.get(message));
            if (!isKept && isNew("missing", message)) {
                findings.lost(1, "%s was acknowledged at %s but is missing".formatted(message, place));
            }
        });
    }

    private void auditKeys(Findings findings) {
        Map<ByteString, Place> latest = new HashMap<>();
        stored.forEach((place, message) -> {
            Place before = message.key.isEmpty() ? null : latest.put(message.key, place);
            if (before != null && histories.get(place).overtakes(histories.get(before)) && isNew("overtakes", place)) {
                findings.reordered("%s (%s) was delivered before %s, which has the same key, was finished (%s)"
                        .formatted(place, histories.get(place), before, histories.get(before)));
            }
        });
    }

    private void reportOnce(Count kind, Place place, Findings findings) {
        if (isNew(kind.name(), place)) {
            count(kind);
            findings.show(kind.name(), place + ": " + histories.get(place));
        }
    }

    private boolean isNew(String finding, Object subject) {
        return reported.add(List.of(finding, subject));
    }

    synchronized long acknowledged() {
        return acknowledgedPositions.size();
    }

    /** Returns the highest acknowledged offset plus one. */
    synchronized long end(int partition) {
        return acknowledgedPositions.values().stream()
                .filter(place -> place.partition == partition)
                .mapToLong(place -> place.offset + 1)
                .max()
                .orElse(0);
    }

    synchronized QueueReport report() {
        return new QueueReport(Map.copyOf(counts));
    }
}
