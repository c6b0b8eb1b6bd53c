package io.mq.core.memory;

import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The items that have changed since a background task last looked at them. Thread-safe. */
public final class DirtySet<T> {
    private final Set<T> items = ConcurrentHashMap.newKeySet();

    /** Must be called after the change. */
    public void add(T item) {
        // A lookup takes no lock, and a busy item is usually there already.
        if (!items.contains(item)) {
            items.add(item);
        }
    }

    public void remove(T item) {
        items.remove(item);
    }

    /** Removes each item before visiting it, so that a change during the visit adds it again. */
    public void drain(Consumer<T> visitor) {
        for (Iterator<T> rest = items.iterator(); rest.hasNext(); ) {
            T item = rest.next();
            rest.remove();
            visitor.accept(item);
        }
    }
}
