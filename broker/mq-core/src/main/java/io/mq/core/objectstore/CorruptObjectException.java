package io.mq.core.objectstore;

/** Thrown when an object's content differs from what was uploaded. */
public final class CorruptObjectException extends ObjectStoreException {

    public CorruptObjectException(ObjectStore store, String key, String damage) {
        super("the object %s in %s is damaged: %s".formatted(key, store.url(), damage));
    }
}
