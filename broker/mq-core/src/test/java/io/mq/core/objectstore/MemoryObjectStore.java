package io.mq.core.objectstore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store in memory, in which a test can make any call fail or block. */
public final class MemoryObjectStore implements ObjectStore {

    /** Runs before each call, with the name of the method and its key or prefix. */
    public interface Hook {
        void before(String method, String key) throws IOException;
    }

    public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    public volatile Hook hook = (method, key) -> {};

    public void setReachable(boolean isReachable) {
        hook = (method, key) -> {
            if (!isReachable) {
                throw new ObjectStoreException("the store is unreachable");
            }
        };
    }

    @Override
    public String url() {
        return "memory:";
    }

    @Override
    public void put(String key, long bytes, Content content) throws IOException {
        hook.before("put", key);
        try (InputStream in = content.open()) {
            byte[] read = in.readAllBytes();
            if (read.length != bytes) {
                throw new IOException("%s has %d bytes instead of %d".formatted(key, read.length, bytes));
            }
            objects.put(key, read);
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        hook.before("get", key);
        return new ByteArrayInputStream(require(key));
    }

    private byte[] require(String key) throws NoSuchObjectException {
        byte[] bytes = objects.get(key);
        if (bytes == null) {
            throw new NoSuchObjectException(this, key);
        }
        return bytes;
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        hook.before("list", prefix);
        for (var object : objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet()) {
            visitor.visit(object.getKey(), object.getValue().length);
        }
    }

    @Override
    public void copy(String sourceKey, String targetKey) throws IOException {
        hook.before("copy", targetKey);
        objects.put(targetKey, require(sourceKey).clone());
    }

    @Override
    public void delete(String key) throws IOException {
        hook.before("delete", key);
        objects.remove(key);
    }

    @Override
    public void close() {}
}
