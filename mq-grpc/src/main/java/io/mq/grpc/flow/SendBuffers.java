package io.mq.grpc.flow;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.mq.core.memory.MemoryAccount;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Bounds the memory of responses that gRPC buffers for slow or stalled clients. Large messages are charged to the
 * {@link LargeSendBudget} instead. When half of the budget is in use, each call may buffer less. When the budget is exceeded,
 * the call that has been stalled longest is reset.
 *
 * <p>Thread-safe.
 */
public final class SendBuffers {

    private static final Logger LOG = System.getLogger(SendBuffers.class.getName());

    /** The number of bytes that a call may buffer while memory is low. */
    static final int LOW_MEMORY_READY_BYTES = 4 << 10;

    /** The heap that Netty's own objects take per buffered message. For small messages, this is most of the cost. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512;

    private final MemoryAccount memory;

    /**
     * The calls whose unsent responses are charged to this budget. The call that has been stalled longest comes first.
     * Guarded by {@code this}.
     */
    private final SequencedSet<Call<?, ?>> stalled = new LinkedHashSet<>();

    /** The number of open calls with streaming responses. */
    private final AtomicInteger streams = new AtomicInteger();

    public SendBuffers(MemoryAccount memory) {
        this.memory = memory;
    }

    boolean isMemoryLow() {
        return memory.isHalfFull();
    }

    /**
     * Returns whether at least three quarters of this budget are in use. New messages should then wait for memory in
     * the {@link LargeSendBudget}, because exceeding this budget would reset calls.
     */
    boolean isNearlyFull() {
        return memory.used() >= memory.limit() / 4 * 3;
    }

    /**
     * Returns the highest ready threshold that a stream may use. The ready threshold is the number of buffered bytes at
     * which gRPC reports a stream as not ready. A stream is not charged to this budget until then. To bound these
     * uncharged bytes, each stream's threshold is limited to an equal share of half the budget.
     */
    private int readyBytesMax() {
        long bytes = memory.limit() / 2 / Math.max(1, streams.get());
        return (int) Math.min(Integer.MAX_VALUE, Math.max(LOW_MEMORY_READY_BYTES, bytes));
    }

    /**
     * Wraps a call so that its unsent responses are charged to this budget.
     *
     * @param sentBytes returns the number of bytes that the call has sent so far
     */
    <Q, A> Call<Q, A> charge(ServerCall<Q, A> call, OutboundFlow outbound, LongSupplier sentBytes) {
        return new Call<>(call, outbound, sentBytes);
    }

    private void add(Call<?, ?> call, long bytes) {
        List<Call<?, ?>> evicted = new ArrayList<>();
        synchronized (this) {
            if (call.hasEnded) {
                return;
            }
            stalled.add(call);
            call.charged += bytes;
            memory.charge(bytes);
            while (memory.used() > memory.limit() && stalled.size() > 1) {
                Call<?, ?> longest = stalled.getFirst();
                remove(longest, true);
                evicted.add(longest);
            }
        }
        for (Call<?, ?> each : evicted) {
            each.outbound.reset();
            LOG.log(
                    Level.INFO,
                    "Ended a call whose client is not reading responses: {0}",
                    memory.refusal().getMessage());
        }
    }

    private synchronized void remove(Call<?, ?> call, boolean hasEnded) {
        call.hasEnded |= hasEnded;
        if (stalled.remove(call)) {
            memory.release(call.charged);
            call.charged = 0;
        }
    }

    /**
     * A call whose buffered responses are charged to the budget while gRPC reports the call as not ready. Only one
     * thread at a time may send.
     */
    final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final OutboundFlow outbound;
        private final LongSupplier sentBytes;

        /** The ready threshold that the handler has set, initially gRPC's default. */
        private int wantedReadyBytes = 32 << 10;

        private int readyBytes = wantedReadyBytes;

        private long messages;

        /** The bytes charged for this call. Written only while holding the {@link SendBuffers} lock. */
        private volatile long charged;

        /** Guarded by the {@link SendBuffers} lock. */
        private boolean hasEnded;

        private Call(ServerCall<Q, A> call, OutboundFlow outbound, LongSupplier sentBytes) {
            super(call);
            this.outbound = outbound;
            this.sentBytes = sentBytes;
        }

        @Override
        public void setOnReadyThreshold(int bytes) {
            wantedReadyBytes = bytes;
            useThreshold(bytes);
        }

        private void useThreshold(int bytes) {
            readyBytes = bytes;
            super.setOnReadyThreshold(bytes);
        }

        @Override
        public void sendMessage(A message) {
            int earlierReadyBytes = readyBytes;
            int allowed = Math.min(wantedReadyBytes, readyBytesMax());
            // Raise the threshold only while the call is ready. If the higher threshold itself made the call ready,
            // gRPC would not call {@code onReady}, and the sender would never resume.
            if (allowed < readyBytes || (allowed > readyBytes && !isMemoryLow() && isReady())) {
                useThreshold(allowed);
            }
            long before = sentBytes.getAsLong();
            super.sendMessage(message);
            messages++;
            if (outbound.isSending()) {
                return;
            }
            long bytes = sentBytes.getAsLong() - before;
            if (isUnary()) {
                // Charge a unary response even if the call is ready. gRPC holds a unary response until the call closes,
                // and reports the call as ready in the meantime.
                if (bytes > LOW_MEMORY_READY_BYTES) {
                    add(this, bytes);
                }
            } else if (!isReady()) {
                add(
                        this,
                        bytes + MESSAGE_OVERHEAD_BYTES + (charged == 0 ? earlierUnsent(before, earlierReadyBytes) : 0));
                if (isMemoryLow() && readyBytes > LOW_MEMORY_READY_BYTES) {
                    useThreshold(LOW_MEMORY_READY_BYTES);
                }
                // The buffer may have drained between isReady() and add(). No further ready event would then come to
                // release the charge, so check again.
                releaseIfReady();
            }
        }

        /**
         * Estimates the memory of the responses that were buffered while the call was still ready, and so were not
         * charged. gRPC does not expose their size, so the ready threshold is used as an upper bound.
         */
        private long earlierUnsent(long earlierBytes, int earlierReadyBytes) {
            long bytes = Math.min(earlierReadyBytes, earlierBytes);
            return bytes == 0 ? 0 : bytes + MESSAGE_OVERHEAD_BYTES * (bytes * messages / earlierBytes);
        }

        private boolean isUnary() {
            return getMethodDescriptor().getType().serverSendsOneMessage();
        }

        private void releaseIfReady() {
            if (charged > 0 && !isUnary() && isReady()) {
                remove(this, false);
            }
        }

        private void end() {
            streams.addAndGet(isUnary() ? 0 : -1);
            remove(this, true);
        }

        /** Wraps the call's listener to release the charge when the call becomes ready or ends. */
        Listener<Q> wrapListener(Listener<Q> handler) {
            streams.addAndGet(isUnary() ? 0 : 1);
            return new SimpleForwardingServerCallListener<>(handler) {
                @Override
                public void onReady() {
                    releaseIfReady();
                    super.onReady();
                }

                @Override
                public void onComplete() {
                    end();
                    super.onComplete();
                }

                @Override
                public void onCancel() {
                    end();
                    super.onCancel();
                }
            };
        }
    }
}
