package io.mq.system.chaos;

import com.google.protobuf.ByteString;
import io.mq.proto.Message;
import io.mq.proto.PublishResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement.Action;
import io.mq.system.chaos.QueueReport.Count;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a queue's producers and workers did and were told, beside what the topic and its dead letters hold. It finds only what no
 * order of unknown outcomes explains ({@link Job}), and tells each finding once. Thread-safe.
 */
final class QueueLedger {

    private final long seed;
    private final Map<Place, Job> jobs = new HashMap<>();

    /** What producers were answered; a scheduled message has the offset -1. */
    private final Map<TestMessage, Place> promised = new HashMap<>();

    /** What the topic holds, each partition in its order. */
    private final Map<Place, Stored> stored = new LinkedHashMap<>();

    /** What was first seen at each place, by whomever. */
    private final Map<Place, TestMessage> contents = new HashMap<>();

    private final Set<Place> damaged = new HashSet<>();
    private final Set<List<Object>> told = new HashSet<>();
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

    /** @param key empty for none */
    private record Stored(TestMessage content, ByteString key) {}

    QueueLedger(long seed) {
        this.seed = seed;
    }

    /** A time after all that has been noted, and before all that will be. */
    synchronized long now() {
        return ++ticks;
    }

    synchronized void count(Count count) {
        counts.merge(count, 1L, Long::sum);
    }

    synchronized void published(TestMessage message, PublishResponse answer) {
        promised.put(message, new Place(answer.getPartition(), answer.getOffset()));
        if (answer.getOffset() < 0) {
            count(Count.SCHEDULED);
        }
    }

    /** @param askedAt before the call began that has brought it */
    synchronized Job.Delivery delivered(Message message, long askedAt) {
        Job.Delivery delivery = new Job.Delivery(message.getToken(), message.getDeliveryAttempt(), askedAt, now());
        see(Place.of(message), message).add(delivery);
        count(Count.DELIVERED);
        return delivery;
    }

    /** The server may end this lease without counting an attempt. */
    synchronized void mayBeTakenBack(Job.Delivery delivery) {
        delivery.allowTakingBack();
    }

    /** Before each time that a settlement is sent. */
    synchronized void settling(Job.Delivery delivery, Action action) {
        delivery.sent(action, now());
    }

    /** @return whether the result tells the outcome */
    synchronized boolean settled(Job.Delivery delivery, SettleResult result) {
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

    /** The topic holds this message, after those of its partition that were noted before. */
    synchronized void stored(Message message) {
        var unused = see(Place.of(message), message);
        stored.put(Place.of(message), new Stored(TestMessage.claimedBy(message.getPayload(), seed), message.getKey()));
    }

    synchronized void deadLetter(Message letter) {
        Place origin = new Place(
                Integer.parseInt(letter.getHeadersOrThrow("mq.dead.partition")),
                Long.parseLong(letter.getHeadersOrThrow("mq.dead.offset")));
        Job.DeadLetter said = new Job.DeadLetter(
                letter.getHeadersOrThrow("mq.dead.cause"),
                Integer.parseInt(letter.getHeadersOrThrow("mq.dead.attempts")));
        if (see(origin, letter).add(letter.getOffset(), said)) {
            count(Count.DEAD);
        }
    }

    private Job see(Place place, Message message) {
        TestMessage content = TestMessage.claimedBy(message.getPayload(), seed);
        if (!content.is(message.getPayload())
                || !contents.computeIfAbsent(place, first -> content).equals(content)) {
            damaged.add(place);
        }
        return jobs.computeIfAbsent(place, first -> new Job());
    }

    /**
     * Tells what is wrong. The topic and its dead letters must have been read since a client last noted anything.
     *
     * @param isDrained whether all is due and the group has nothing more to deliver
     */
    synchronized void audit(boolean isDrained, Findings findings) {
        auditTopic(isDrained, findings);
// A dead letter is written a moment after its key has gone on, so both are judged when all has ended.
if (isDrained) {
auditKeys(findings);
}
        jobs.forEach((place, job) -> {
            if ((damaged.contains(place) || !stored.containsKey(place)) && isNew("damaged", place)) {
                findings.lost(1, place + " is damaged, gone, or not what it was");
            }
            if (isDrained && (job.lacksDeadLetter() || !job.mayBeFinished()) && isNew("lost", place)) {
                findings.lost(1, "%s is neither acked nor among the dead letters: %s".formatted(place, job));
            }
            if (job.isRedelivered()) {
                tell(Count.REDELIVERED, place, findings);
            }
            if (job.isWronglyDead()) {
                tell(Count.WRONGLY_DEAD, place, findings);
            }
        });
    }

    private void auditTopic(boolean isDrained, Findings findings) {
        Map<TestMessage, Place> places = new HashMap<>();
        stored.forEach((place, message) -> {
            Place twin = places.putIfAbsent(message.content, place);
            if (twin != null && isNew("twice", place)) {
                findings.reordered("%s holds what was sent once and stands at %s".formatted(place, twin));
            }
        });
        promised.forEach((message, place) -> {
            boolean isKept =
                    place.offset < 0 ? !isDrained || places.containsKey(message) : place.equals(places.get(message));
            if (!isKept && isNew("missing", message)) {
                findings.lost(1, "%s was acknowledged for %s and is not there".formatted(message, place));
            }
        });
    }

    private void auditKeys(Findings findings) {
        Map<ByteString, Place> latest = new HashMap<>();
        stored.forEach((place, message) -> {
            Place before = message.key.isEmpty() ? null : latest.put(message.key, place);
            if (before != null && jobs.get(place).overtakes(jobs.get(before)) && isNew("overtakes", place)) {
                findings.reordered("%s (%s) has overtaken %s of its key (%s)"
                        .formatted(place, jobs.get(place), before, jobs.get(before)));
            }
        });
    }

    private void tell(Count kind, Place place, Findings findings) {
        if (isNew(kind.name(), place)) {
            count(kind);
            findings.show(kind.name(), place + ": " + jobs.get(place));
        }
    }

    private boolean isNew(String finding, Object subject) {
        return told.add(List.of(finding, subject));
    }

    synchronized long acknowledged() {
        return promised.size();
    }

    /** One more than the highest acknowledged offset. */
    synchronized long end(int partition) {
        return promised.values().stream()
                .filter(place -> place.partition == partition)
                .mapToLong(place -> place.offset + 1)
                .max()
                .orElse(0);
    }

    synchronized QueueReport report() {
        return new QueueReport(Map.copyOf(counts));
    }
}
