package io.mq.core.objectstore;

/** Thrown when the store is reachable, but lacks the requested object. */
public final class NoSuchObjectException extends ObjectStoreException {

    public NoSuchObjectException(ObjectStore store, String key) {
        super("the object %s is missing from %s".formatted(key, store.url()));
    }
}
