package io.mq.jms.internal.client;

import io.mq.client.MqClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Spreads receivers and connection records over as many clients as they need. Each holds a stream, and on a socket
 * without a free stream every send and commit would time out. A transaction can ack the messages of any client.
 * Thread-safe.
 */
final class StreamClients {
    /** Half of a socket's 1,000 streams. Producers and requests need the rest. */
    private static final int STREAMS_MAX = 500;

    private record Entry(MqClient client, Semaphore freeStreams) {}

    private final List<Entry> entries = new ArrayList<>();
    private final Supplier<MqClient> newClient;
    private boolean isClosed;

    StreamClients(MqClient first, Supplier<MqClient> newClient) {
        this.newClient = newClient;
        entries.add(new Entry(first, new Semaphore(STREAMS_MAX)));
    }

    <T> T open(Function<MqClient, T> open, Function<T, CompletableFuture<?>> ended) {
        Entry entry = reserveStream();
        try {
            T stream = open.apply(entry.client);
            var _ = ended.apply(stream).whenComplete((nothing, failure) -> entry.freeStreams.release());
            return stream;
        } catch (RuntimeException e) {
            entry.freeStreams.release();
            throw e;
        }
    }

    private synchronized Entry reserveStream() {
        if (isClosed) {
            throw new IllegalStateException("the connection is closed; create a new one");
        }
        for (Entry entry : entries) {
            if (entry.freeStreams.tryAcquire()) {
                return entry;
            }
        }
        Entry added = new Entry(newClient.get(), new Semaphore(STREAMS_MAX - 1));
        entries.add(added);
        return added;
    }

    /** Closes all clients but the first. */
    synchronized void close() {
        isClosed = true;
        entries.stream().skip(1).forEach(entry -> entry.client.close());
    }
}
