package io.mq.kafka.transport;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The objects that handlers keep for the life of a connection, one of each type. Thread-safe. */
final class ConnectionState {

    private static final Logger LOG = System.getLogger(ConnectionState.class.getName());

    private final Executor worker;
    private final Map<Class<?>, Object> objects = new HashMap<>();
    private boolean isClosed;

    ConnectionState(Executor worker) {
        this.worker = worker;
    }

    synchronized <T> T get(Class<T> type, Supplier<T> create) {
        Object known = objects.get(type);
        if (known != null) {
            return type.cast(known);
        }
        T created = create.get();
        objects.put(type, created);
        if (isClosed) {
            closeLater(created);
        }
        return created;
    }

    synchronized void close() {
        isClosed = true;
        objects.values().forEach(this::closeLater);
    }

    private void closeLater(Object object) {
        if (object instanceof AutoCloseable closeable) {
            worker.execute(() -> {
                try {
                    closeable.close();
                } catch (Exception e) {
                    LOG.log(Level.WARNING, "Cannot close the state of a Kafka connection", e);
                }
            });
        }
    }
}
