package io.mq.web.transport;

import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.web.request.Field;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Collects the body of one request as it arrives, and charges it to the memory budget. Used by one thread at a time. */
public final class Upload {

    /**
     * A body is charged at four times its size, because it is copied: it exists as received, in decoded form, as a
     * message and in a batch.
     */
    public static final int COPIES = 4;

    /** The most body bytes to buffer before the caller must be authenticated. */
    private static final int ANONYMOUS_BYTES_MAX = HttpMemory.TINY_BYTES / COPIES;

    /**
     * The body of a rejected request is read and discarded, because many clients read the response only after they have
     * sent everything. This much is discarded however long it takes.
     */
    private static final long DISCARDED_BYTES_MIN = 64 << 20;

    /** Limits the work that one rejected request causes on a fast network. */
    private static final long DISCARDED_BYTES_MAX = 1 << 30;

    /** Limits how long discarding delays the error on a slow network. Equals nginx's default lingering_time. */
    private static final Duration DISCARD_TIME_MAX = Duration.ofSeconds(30);

    /** The extra bytes that a request body may have for the JSON around the message. */
    private static final long OVERHEAD_BYTES = 1 << 20;

    private static final CompletableFuture<Void> READY = CompletableFuture.completedFuture(null);

    private final Exchange exchange;
    private final long declaredBytes;
    private final long bytesMax;
    private final Supplier<CompletableFuture<Void>> signIn;
    private final Chunks body = new Chunks();
    private long receivedBytes;
    private boolean isSignedIn;

    /**
     * Creates an upload that rejects a body of more than {@code bytesMax} bytes.
     *
     * @param declaredBytes the request's Content-Length, or a negative number if it has none
     * @param signIn authenticates the caller. It is called at most once, before reading continues beyond
     *     {@code ANONYMOUS_BYTES_MAX}. Its future must complete immediately or on a worker thread.
     */
    public Upload(Exchange exchange, long declaredBytes, long bytesMax, Supplier<CompletableFuture<Void>> signIn) {
        this.exchange = exchange;
        this.declaredBytes = declaredBytes;
        this.bytesMax = bytesMax;
        this.signIn = signIn;
    }

    /** Returns the limit for a body. It is 4/3 of the largest message, because base64 encodes three bytes as four. */
    public static long bytesMax(Configuration configuration) {
        return configuration.get(LimitSettings.MESSAGE_BYTES_MAX) / 3 * 4 + OVERHEAD_BYTES;
    }

    /**
     * Refuses every Transfer-Encoding but one "chunked". Payara would take another body as empty, or leave it compressed.
     *
     * @throws BrokerException for any other values
     */
    public static void requireDecodable(Iterable<String> transferCodings) {
        String codings = String.join(", ", transferCodings);
        if (!codings.isEmpty() && !codings.equalsIgnoreCase("chunked")) {
            throw Field.invalid("Transfer-Encoding", "must be chunked, without another coding");
        }
    }

    /**
     * Appends a part of the body. The bytes are copied, because a small slice would keep Grizzly's whole read buffer in
     * memory.
     */
    public void add(ByteBuffer part) {
        receivedBytes += part.remaining();
        exchange.received(part.remaining());
        if (!isRefused() && Math.max(declaredBytes, receivedBytes) > bytesMax) {
            refuse(BrokerException.of(
                    Reason.MESSAGE_TOO_LARGE,
                    "the body has more than %d bytes, the limit for the largest message in JSON; send less or raise mq.limits.message-bytes-max"
                            .formatted(bytesMax),
                    Map.of("max", Long.toString(bytesMax))));
        }
        if (!isRefused()) {
            byte[] bytes = new byte[part.remaining()];
            part.get(bytes);
            body.write(bytes, 0, bytes.length);
        }
    }

    /**
     * Returns a future that completes, immediately or on a worker thread, when more of the body may be read. The future
     * never fails: if the request is rejected, the rest of its body is discarded.
     */
    public CompletableFuture<Void> whenReadyForMore() {
        if (isRefused()) {
            return READY;
        }
        CompletableFuture<Void> signedIn = READY;
        if (!isSignedIn && body.size() > ANONYMOUS_BYTES_MAX) {
            isSignedIn = true;
            signedIn = signIn.get();
        }
        return signedIn.thenCompose(done -> charge()).exceptionally(failure -> {
            refuse(Failures.toBrokerException(failure, "the body cannot be read"));
            return null;
        });
    }

    /**
     * Charges the body to the memory budget. Normally only the bytes received so far are charged, so that a slow sender
     * holds little memory. If the share is full, the upload releases its charge and waits for enough memory for the
     * whole body. Waiting for one part at a time could deadlock, with each upload holding memory that the others need.
     */
    private CompletableFuture<Void> charge() {
        HttpMemory.Charge memory = exchange.requestMemory();
        return memory.tryGrowTo(COPIES * body.size())
                ? READY
                : memory.await(
                        COPIES * (declaredBytes < 0 ? bytesMax : declaredBytes), body.size(), exchange.executor());
    }

    public void refuseAsBroken() {
        refuse(Field.invalid("body", "breaks off, or its chunks are malformed"));
    }

    private void refuse(BrokerException reason) {
        exchange.refuse(reason);
        body.take();
        exchange.requestMemory().close();
    }

    private boolean isRefused() {
        return exchange.refusal().isPresent();
    }

    /** Returns whether to respond without reading the rest of the body. */
    public boolean isAbandoned() {
        return isRefused()
                && receivedBytes > DISCARDED_BYTES_MIN
                && (Math.max(declaredBytes, receivedBytes) > DISCARDED_BYTES_MAX
                        || exchange.timeSinceRefusal().compareTo(DISCARD_TIME_MAX) >= 0);
    }

    /** Returns the whole body, or no blocks if the request was rejected. Each block starts at index 0 of its array. */
    public List<ByteBuffer> finish() {
        exchange.requestMemory().resize(COPIES * body.size());
        return body.take();
    }
}
