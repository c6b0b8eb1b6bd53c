package io.mq.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One kind of Kafka request that the listener serves, with its versions (both inclusive) and its handler. */
public record Api<Q extends ApiMessage>(
        ApiKeys key, short versionMin, short versionMax, Class<Q> requestType, Handler<Q> handler) {

    /**
     * Serves a request.
     *
     * <h2>Threads</h2>
     *
     * Runs on {@link Call#worker} and must not block. A connection's Produce handlers are invoked in arrival order
     * without waiting for earlier results. Any other handler is invoked after all earlier responses have been written.
     * The future may complete on any thread.
     *
     * <h2>Failure</h2>
     *
     * An exception, whether thrown or in the future, becomes the error response of the whole request.
     */
    @FunctionalInterface
    public interface Handler<Q> {
        CompletableFuture<? extends ApiMessage> handle(Call call, Q request);
    }

    public Api {
        if (!key.isVersionSupported(versionMin)
                || !key.isVersionSupported(versionMax)
                || !requestType.isInstance(key.messageType.newRequest())) {
            throw new IllegalArgumentException("Kafka's classes cannot read %s v%d to v%d as %s"
                    .formatted(key, versionMin, versionMax, requestType.getSimpleName()));
        }
    }

    /** Serves the versions from the oldest that Kafka's classes can read up to {@code versionMax}. */
    public static <Q extends ApiMessage> Api<Q> of(
            ApiKeys key, int versionMax, Class<Q> requestType, Handler<Q> handler) {
        return of(key, key.oldestVersion(), versionMax, requestType, handler);
    }

    public static <Q extends ApiMessage> Api<Q> of(
            ApiKeys key, int versionMin, int versionMax, Class<Q> requestType, Handler<Q> handler) {
        return new Api<>(key, (short) versionMin, (short) versionMax, requestType, handler);
    }

    public boolean serves(short version) {
        return version >= versionMin && version <= versionMax;
    }

    public CompletableFuture<? extends ApiMessage> handle(Call call, ApiMessage request) {
        return handler.handle(call, requestType.cast(request));
    }
}
