package io.mq.core.objectstore;

/** Validates keys, which may come from a damaged manifest and must not lead outside the store. */
public final class ObjectKeys {

    private ObjectKeys() {}

    public static String requireValid(String key) throws ObjectStoreException {
        for (String part : key.split("/", -1)) {
            if (part.isEmpty() || part.startsWith(".") || part.indexOf('\0') >= 0) {
                throw new ObjectStoreException(
                        "'%s' is not an object key: no part of the path may be empty or start with a dot"
                                .formatted(key));
            }
        }
        return key;
    }
}
