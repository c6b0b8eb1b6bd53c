package io.mq.grpc;

import io.grpc.ServerCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The way of a call's large messages to its client: each goes when there is {@link SendRoom} for it, and gives that
 * back when the socket has taken it.
 *
 * <p>Safe for use by any thread, one of which sends.
 */
final class Outlet {

    private final SendBuffers buffers;
    private final ServerCall<?, ?> call;
    private final Runnable resetStream;
    private final SendRoom.Place place;

    private volatile Runnable onAdmitted = () -> {};
    private volatile boolean isHandingOver;
    private volatile boolean isReset;

    /** Whether the message that is sent next has room, which it must give back. */
    private volatile boolean isUsingRoom;

    /** @param resetStream ends the call and frees what waits for its socket */
    Outlet(SendRoom.Connection room, SendBuffers buffers, ServerCall<?, ?> call, Runnable resetStream) {
        this.buffers = buffers;
        this.call = call;
        this.resetStream = resetStream;
        this.place = room.place(() -> onAdmitted.run(), this::reset);
    }

    /** Ends the call at once, because others need the memory that it holds. */
    void reset() {
        isReset = true;
        resetStream.run();
    }

    /** Whether clients that read slowly hold so much that pieces should be small. */
    boolean isMemoryShort() {
        return buffers.isShort();
    }

    /** Whether a large message is on its way, which is charged to the {@link SendRoom}. */
    boolean isSending() {
        return place.isSending();
    }

    /** Says what to do when the call need not wait for room any more; it must not wait itself. */
    void onAdmitted(Runnable action) {
        onAdmitted = action;
    }

    /** Whether there is neither a large message on its way nor one that waits for room. */
    boolean isFree() {
        return !place.isWaiting() && !place.isSending();
    }

    /** Whether a large message waits for room. */
    boolean isWaiting() {
        return place.isWaiting();
    }

    /** Whether the call was ended because its socket took nothing while others waited. */
    boolean isReset() {
        return isReset;
    }

    /**
     * Whether a message of this size may be sent now; if not, the call waits until it may. A consumer that keeps up gets
     * pieces of {@link FrameSize#MAX} anyway, so these need no room until memory is short. Smaller messages need it when a
     * fan-out fills the {@link SendBuffers} before any socket has had its turn.
     */
    boolean hasRoom(int bytes) {
        return hasRoom(bytes, isMemoryShort() ? FrameSize.MIN : FrameSize.MAX);
    }

    private boolean hasRoom(int bytes, int freeBytesMax) {
        boolean isTight = buffers.isNearlyFull() || place.isAdmitted();
        isUsingRoom = bytes > (isTight ? SendBuffers.SHORT_READY_BYTES : freeBytesMax);
        return !isUsingRoom || place.enter(bytes);
    }

    /** Sends the message for which there was room. */
    void send(Runnable message) {
        if (!isUsingRoom) {
            message.run();
            return;
        }
        place.sending();
        // A fast socket takes all there is before gRPC has the rest.
        isHandingOver = true;
        message.run();
        isHandingOver = false;
        ready();
    }

    /**
     * Reads the only answer of a call, which is sent next and has its room until the call is over. Where it has to wait
     * for room it is not kept, but read again.
     *
     * @param size of the answer in bytes
     * @param loop the thread that serves the call
     */
    <T> CompletionStage<T> read(Supplier<? extends CompletionStage<T>> reader, ToIntFunction<T> size, Executor loop) {
        // On the reading thread, so that answers without room do not pile up on the heap in front of the event loop.
        return reader.get().thenCompose(answer -> {
            CompletableFuture<Void> admitted = new CompletableFuture<>();
            onAdmitted(() -> admitted.complete(null));
            if (!hasRoom(size.applyAsInt(answer), FrameSize.MIN)) {
                return admitted.thenComposeAsync(now -> read(reader, size, loop), loop);
            }
            if (isUsingRoom) {
                place.sending();
            }
            return CompletableFuture.completedFuture(answer);
        });
    }

    /** To be called when gRPC says that the call is ready: the socket has taken all that was sent, or nearly. */
    void ready() {
        if (!isHandingOver && place.isSending() && call.isReady()) {
            place.leave();
        }
    }

    /** The client has taken some of what it was sent. */
    void moved() {
        if (place.isSending()) {
            place.moved();
        }
    }

    /** The call is over. */
    void end() {
        place.end();
    }
}
