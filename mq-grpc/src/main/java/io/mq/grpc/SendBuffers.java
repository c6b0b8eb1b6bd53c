package io.mq.grpc;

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
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Bounds the responses that gRPC buffers for clients that read slowly or not at all, apart from those in the {@link SendRoom}.
 * When half of the share is in use, calls buffer less. When all of it is, the call that has waited longest is reset.
 *
 * <p>Safe for use by any thread.
 */
final class SendBuffers {

    private static final Logger LOG = System.getLogger(SendBuffers.class.getName());

    /** What a call may buffer while memory is short. */
    static final int SHORT_READY_BYTES = 4 << 10;

    /** Netty's objects around a message, which outweigh a small one. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512;

    private final MemoryAccount memory;

    /** Calls that are not ready, longest first. Guarded by {@code this}. */
    private final Set<Call<?, ?>> stalled = new LinkedHashSet<>();

    /** Open calls that may send more than one response. */
    private final AtomicInteger streams = new AtomicInteger();

    SendBuffers(MemoryAccount memory) {
        this.memory = memory;
    }

    boolean isShort() {
        return memory.isHalfFull();
    }

    /** Whether messages should wait in the {@link SendRoom} instead, before calls have to be reset here. */
    boolean isNearlyFull() {
        return memory.used() >= memory.limit() / 4 * 3;
    }

    /** A stream is charged only once it is not ready, so the thresholds of all streams together must fit the share. */
    private int readyBytesMax() {
        long bytes = memory.limit() / 2 / Math.max(1, streams.get());
        return (int) Math.min(Integer.MAX_VALUE, Math.max(SHORT_READY_BYTES, bytes));
    }

    /** @param sentBytes how much the call has written so far */
    <Q, A> Call<Q, A> charge(ServerCall<Q, A> call, Outlet outlet, LongSupplier sentBytes) {
        return new Call<>(call, outlet, sentBytes);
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
                Call<?, ?> longest = stalled.iterator().next();
                remove(longest, true);
                evicted.add(longest);
            }
        }
        for (Call<?, ?> each : evicted) {
            each.outlet.reset();
            LOG.log(
                    Level.INFO,
                    "Ended a call whose client does not read: {0}",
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

    /** A call that is charged from the message that makes it not ready until it is ready again. One thread at a time sends. */
    final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Outlet outlet;
        private final LongSupplier sentBytes;

        /** gRPC's default, unless the handler sets another. */
        private int wantedReadyBytes = 32 << 10;

        private int readyBytes = wantedReadyBytes;

        private long messages;

        /** Written while holding the lock of the {@link SendBuffers}. */
        private volatile long charged;

        /** Guarded by the same lock. */
        private boolean hasEnded;

        private Call(ServerCall<Q, A> call, Outlet outlet, LongSupplier sentBytes) {
            super(call);
            this.outlet = outlet;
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
            // gRPC calls onReady when the queue drains below the threshold, but not when the threshold rises above the
            // queue.
            if (allowed < readyBytes || (allowed > readyBytes && !isShort() && isReady())) {
                useThreshold(allowed);
            }
            long before = sentBytes.getAsLong();
            super.sendMessage(message);
            messages++;
            if (outlet.isSending()) {
                return;
            }
            long bytes = sentBytes.getAsLong() - before;
            if (isUnary()) {
                // gRPC holds a single response back until the call closes, and counts as ready meanwhile.
                if (bytes > SHORT_READY_BYTES) {
                    add(this, bytes);
                }
            } else if (!isReady()) {
                add(
                        this,
                        bytes + MESSAGE_OVERHEAD_BYTES + (charged == 0 ? earlierUnsent(before, earlierReadyBytes) : 0));
                if (isShort() && readyBytes > SHORT_READY_BYTES) {
                    useThreshold(SHORT_READY_BYTES);
                }
                // The event loop may have reported readiness before the charge was made.
                releaseIfReady();
            }
        }

        /** gRPC tells only that less than the threshold was unsent before this message. */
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

        /** The call's listener, which also releases what is charged. */
        Listener<Q> listenedToBy(Listener<Q> handler) {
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
