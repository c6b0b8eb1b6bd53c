package io.mq.kafka.fetch;

import static org.apache.kafka.common.requests.FetchMetadata.FINAL_EPOCH;
import static org.apache.kafka.common.requests.FetchMetadata.INITIAL_EPOCH;
import static org.apache.kafka.common.requests.FetchMetadata.INVALID_SESSION_ID;

import io.mq.core.broker.client.KafkaTraffic;
import io.mq.kafka.fetch.WantedPartition.PartitionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * What a connection remembers between its fetches. It keeps the partitions in the order of their turns: one that has
 * returned records goes to the back. If the client asks for it, the session is also <em>open</em>: it has an id, and
 * requests and responses list only the partitions that have changed (KIP-227).
 *
 * <p>A connection has one user and one fetch at a time. The session is confined to its worker, except that the fetch in
 * progress may call {@link #endTurn} from another thread.
 */
final class FetchSession implements AutoCloseable {

    /** A little more than one request can list. Each fetch takes time for each partition. */
    static final int PARTITIONS_MAX = 15_000;

    /** The heap for remembering a partition, without its topic's name. */
    private static final int TURN_BYTES = 200;

    /** Adds the objects of the fetch in progress, for which an incremental request is not charged. */
    private static final int OPEN_BYTES = 600;

    /** Clients leave out a partition while they have its records buffered. It keeps its place for this many fetches. */
    private static final int ABSENCES_MAX = 16;

    /**
     * The partitions of one fetch.
     *
     * @param inTurn in the order of reading
     * @param asListed in the order of the response
     */
    record Plan(Errors error, int sessionId, List<WantedPartition> inTurn, List<WantedPartition> asListed) {

        static Plan refused(Errors error) {
            return new Plan(error, INVALID_SESSION_ID, List.of(), List.of());
        }
    }

    private final SessionMemory memory;
    private final KafkaTraffic traffic;
    private final String user;

    private Map<PartitionKey, WantedPartition> partitions = new LinkedHashMap<>();

    /** The most entries that {@link #partitions} has had, because a hash table never shrinks. */
    private int peakSize;

    private long requests;
    private long chargedBytes;
    private int id = INVALID_SESSION_ID;
    private int epoch;
    private boolean usesTopicIds;

    FetchSession(SessionMemory memory, KafkaTraffic traffic, String user) {
        this.memory = memory;
        this.traffic = traffic;
        this.user = user;
    }

    static boolean isFull(FetchRequestData request) {
        return request.sessionEpoch() == INITIAL_EPOCH || request.sessionEpoch() == FINAL_EPOCH;
    }

    /** Applies a request. A full one ends the open session, and is never refused. */
    Plan plan(FetchRequestData request, boolean hasTopicIds) {
        requests++;
        if (isFull(request)) {
            usesTopicIds = hasTopicIds;
            return planFull(request);
        }
        if (id == INVALID_SESSION_ID || id != request.sessionId()) {
            return Plan.refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (request.sessionEpoch() != FetchMetadata.nextEpoch(epoch)) {
            return Plan.refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        return hasTopicIds == usesTopicIds
                ? planIncremental(request)
                : Plan.refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }

    private Plan planFull(FetchRequestData request) {
        dropId();
        List<WantedPartition> listed = update(request);
        boolean opens = request.sessionEpoch() == INITIAL_EPOCH;
        int absencesMax = opens || listed.isEmpty() ? 0 : ABSENCES_MAX;
        partitions.values().removeIf(partition -> requests - partition.listedIn() > absencesMax);
        List<WantedPartition> inTurn = new ArrayList<>(partitions.values());
        inTurn.removeIf(partition -> partition.listedIn() != requests);
        if (opens && tryChargeOpen()) {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            epoch = INITIAL_EPOCH;
            traffic.fetchSessionOpened();
        } else if (!tryCharge(TURN_BYTES)) {
            forget();
            // A random start gives each partition its turn, and needs no memory.
            Collections.rotate(inTurn, ThreadLocalRandom.current().nextInt());
        }
        return new Plan(Errors.NONE, id, inTurn, listed);
    }

    private Plan planIncremental(FetchRequestData request) {
        epoch = request.sessionEpoch();
        var _ = update(request);
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(number -> partitions.remove(new PartitionKey(topic.topic(), topic.topicId(), number)));
        }
        if (!tryChargeOpen()) {
            forget();
            return Plan.refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        List<WantedPartition> all = new ArrayList<>(partitions.values());
        return new Plan(Errors.NONE, id, all, all);
    }

    /** Returns the request's distinct partitions. */
    private List<WantedPartition> update(FetchRequestData request) {
        List<WantedPartition> listed = new ArrayList<>();
        for (var topic : request.topics()) {
            for (var wanted : topic.partitions()) {
                PartitionKey key = new PartitionKey(topic.topic(), topic.topicId(), wanted.partition());
                WantedPartition partition = partitions.computeIfAbsent(key, WantedPartition::new);
                if (partition.listedIn() != requests) {
                    listed.add(partition);
                }
                partition.update(wanted, requests);
            }
        }
        peakSize = Math.max(peakSize, partitions.size());
        return listed;
    }

    void endTurn(WantedPartition partition) {
        if (partitions.remove(partition.key) != null) {
            partitions.put(partition.key, partition);
        }
    }

    private boolean tryChargeOpen() {
        boolean fits = tryCharge(OPEN_BYTES);
        if (!fits) {
            traffic.fetchSessionRefused();
        }
        return fits;
    }

    private boolean tryCharge(int partitionBytes) {
        if (partitions.size() < peakSize / 2) {
            partitions = new LinkedHashMap<>(partitions);
            peakSize = partitions.size();
        }
        long bytes = 0;
        for (PartitionKey key : partitions.keySet()) {
            bytes += partitionBytes + (long) Character.BYTES * key.topic().length();
        }
        if (partitions.size() > PARTITIONS_MAX || !memory.tryAdd(user, bytes - chargedBytes)) {
            return false;
        }
        chargedBytes = bytes;
        return true;
    }

    private void dropId() {
        if (id != INVALID_SESSION_ID) {
            id = INVALID_SESSION_ID;
            traffic.fetchSessionClosed();
        }
    }

    private void forget() {
        partitions = new LinkedHashMap<>();
        peakSize = 0;
        close();
    }

    /** Leaves the partitions alone, because a fetch may still be in progress. */
    @Override
    public void close() {
        dropId();
        memory.release(user, chargedBytes);
        chargedBytes = 0;
    }
}
