package io.mq.ejb.startup;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;

/**
 * Removes an application's thread-local values from threads that outlive it. For example, Netty leaves a value on the
 * thread that deploys mq, which keeps all of mq's classes in memory.
 *
 * <p>The JDK has no API for this. Payara opens {@code java.lang} to reflection, and looks for such values in the same
 * way, but only logs them.
 */
final class ThreadLocals {

    private static final Logger LOG = System.getLogger(ThreadLocals.class.getName());

    private ThreadLocals() {}

    /** Removes the values whose class this loader has defined. Call this after the loader's code has stopped. */
    static void removeValuesOf(ClassLoader loader) {
        try {
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                Object map = field(Thread.class, "threadLocals").get(thread);
                if (map != null) {
                    remove((Reference<?>[]) field(map.getClass(), "table").get(map), loader);
                }
            }
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            LOG.log(Level.WARNING, "This deployment may stay in memory until the server restarts: {0}", e.toString());
        }
    }

    @SuppressWarnings("ReferenceEquality") // A class loader is an identity.
    private static void remove(Reference<?>[] entries, ClassLoader loader) throws ReflectiveOperationException {
        Field value = field(entries.getClass().getComponentType(), "value");
        for (Reference<?> entry : entries) {
            Object held = entry == null ? null : value.get(entry);
            if (held != null && held.getClass().getClassLoader() == loader) {
                // Only the owning thread may change the table. Clearing an entry is safe, because the GC does so too.
                entry.clear();
                value.set(entry, null);
            }
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
