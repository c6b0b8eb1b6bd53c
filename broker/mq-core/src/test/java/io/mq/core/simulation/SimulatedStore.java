package io.mq.core.simulation;

import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;

/** An object store with latency, outages, lost responses and a capacity. */
final class SimulatedStore implements ObjectStore {
    enum Outage {
        FAILING,
        /** A third of the calls fail, some after they have taken effect. */
        FLAKY,
        HANGING
    }

    private final MemoryObjectStore memory = new MemoryObjectStore();
    private final Set<String> writtenKeys = new TreeSet<>();
    private final Set<String> readKeys = new HashSet<>();
    private final Scheduler scheduler;
    private final Scenario scenario;
    private final int latencyMicrosMax;
    private Outage outage = Outage.FAILING;
    private long outageEndNanos;
    private long capacity = Long.MAX_VALUE;

    SimulatedStore(Scheduler scheduler, Scenario scenario) {
        this.scheduler = scheduler;
        this.scenario = scenario;
        this.latencyMicrosMax = scenario.oneOf(100, 5_000, 50_000);
        memory.hook = (method, key) -> {
            scheduler.sleep(Duration.ofNanos(1000L * scenario.random.nextInt(latencyMicrosMax)));
            scheduler.await(() -> !suffers(Outage.HANGING), outageEndNanos - scheduler.nanos());
            failSometimes();
        };
    }

    NavigableMap<String, byte[]> objects() {
        return memory.objects;
    }

    /** Returns the keys of all objects that have ever existed. */
    Set<String> writtenKeys() {
        return writtenKeys;
    }

    void begin(Outage kind, Duration length) {
        outage = kind;
        outageEndNanos = scheduler.nanos() + length.toNanos();
    }

    void endOutage() {
        outageEndNanos = 0;
    }

    void leaveFree(long bytes) {
        capacity = usedBytes() + bytes;
    }

    void removeLimit() {
        capacity = Long.MAX_VALUE;
    }

    private long usedBytes() {
        return objects().values().stream().mapToLong(object -> object.length).sum();
    }

    private boolean suffers(Outage kind) {
        return outage == kind && scheduler.nanos() < outageEndNanos;
    }

    private void failSometimes() throws ObjectStoreException {
        if (suffers(Outage.FAILING) || (suffers(Outage.FLAKY) && scenario.chance(20))) {
            throw new ObjectStoreException("the store answers 503");
        }
    }

    private void requireSpace(long bytes) throws ObjectStoreException {
        if (capacity < Long.MAX_VALUE && usedBytes() + bytes >= capacity) {
            throw new ObjectStoreException("the store is full");
        }
    }

    private void changed(String change) throws ObjectStoreException {
        scheduler.trace().add("    store: " + change);
        failSometimes();
    }

    @Override
    public String url() {
        return memory.url();
    }

    @Override
    public void put(String key, long bytes, Content content) throws IOException {
        requireSpace(bytes);
        memory.put(key, bytes, content);
        writtenKeys.add(key);
        changed("put " + key);
    }

    @Override
    public InputStream get(String key) throws IOException {
        InputStream content = memory.get(key);
        readKeys.add(key);
        return content;
    }

    boolean wasRead(String key) {
        return readKeys.contains(key);
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        memory.list(prefix, visitor);
    }

    @Override
    public void copy(String sourceKey, String targetKey) throws IOException {
        if (objects().containsKey(sourceKey)) {
            requireSpace(objects().get(sourceKey).length);
        }
        memory.copy(sourceKey, targetKey);
        writtenKeys.add(targetKey);
        changed("copy to " + targetKey);
    }

    @Override
    public void delete(String key) throws IOException {
        memory.delete(key);
        changed("delete " + key);
    }

    @Override
    public void close() {}
}
