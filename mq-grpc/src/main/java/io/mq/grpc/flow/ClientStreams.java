package io.mq.grpc.flow;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Provides the HTTP/2 features of a client connection that gRPC does not expose: observing how much the client has sent
 * and read, sizing the receive window of one stream, and resetting a stream to discard its unsent data.
 *
 * <p>Confined to the connection's event loop.
 */
final class ClientStreams {

    /**
     * The size of a stream's receive window while memory is low. This is HTTP/2's default; gRPC normally starts with 1
     * MiB.
     */
    private static final int SMALL_WINDOW_BYTES = 64 << 10;

    /** Marks this class's pings, whose replies gRPC would warn about. */
    private static final long PROBE_PAYLOAD = 0x6d71;

    /** The time that a client has to reply to a probe, and the shortest time between two probes. */
    private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Tracks how much request data has arrived for one call. */
    interface Receiver {

        /** Called before gRPC buffers the bytes. */
        void received(int bytes);

        /** Returns whether the call's receive window should be small, so that the server buffers less request data. */
        boolean wantsSmallWindow();

        /** Returns whether the frame must be copied, so that it occupies no more memory than was reported. */
        boolean wantsCopy(int bytes);
    }

    private final Channel connection;
    private final LargeSendBudget.Connection budget;
    private volatile long probedNanos = System.nanoTime() - PROBE_NANOS;
    private volatile boolean isProbing;

    /** This field and the following ones are null until the connection's first call. */
    private ChannelHandlerContext context;

    private Http2ConnectionHandler http2;
    private Http2Connection.PropertyKey outboundKey;
    private Http2Connection.PropertyKey receiverKey;
    private Http2Connection.PropertyKey peerKey;

    ClientStreams(Channel connection, LargeSendBudget.Connection budget) {
        this.budget = budget;
        this.connection = connection;
    }

    /** Returns the stream of the call that is starting. */
    CallStream starting() {
        if (http2 == null) {
            context = connection.pipeline().context(Http2ConnectionHandler.class);
            http2 = (Http2ConnectionHandler) context.handler();
            outboundKey = http2.connection().newKey();
            receiverKey = http2.connection().newKey();
            peerKey = http2.connection().newKey();
            http2.decoder().frameListener(new FrameObserver(http2));
        }
        // gRPC starts a call while it reads the call's headers, so the newest stream belongs to this call.
        return new CallStream(http2.connection().remote().lastStreamCreated());
    }

    /** Sends a ping, unless one is unanswered or recent. gRPC's keepalive needs over ten seconds to notice silence. */
    void probe() {
        long now = System.nanoTime();
        if (!isProbing && now - probedNanos >= PROBE_NANOS) {
            probedNanos = now;
            isProbing = true;
            var _ = http2.encoder().writePing(context, false, PROBE_PAYLOAD, context.newPromise());
            context.flush();
        }
    }

    /** Thread-safe. */
    boolean isSilent() {
        return isProbing && System.nanoTime() - probedNanos > PROBE_NANOS;
    }

    /** The HTTP/2 stream of one call. */
    final class CallStream {

        private final int id;

        private CallStream(int id) {
            this.id = id;
        }

        void reportDataTo(Receiver receiver) {
            http2.connection().stream(id).setProperty(receiverKey, receiver);
        }

        void reportResetTo(ConsumerPeer peer) {
            http2.connection().stream(id).setProperty(peerKey, peer);
        }

        void reportReadsTo(OutboundFlow outbound) {
            http2.connection().stream(id).setProperty(outboundKey, outbound);
        }

        /**
         * Cancels the call and discards its buffered data. Closing the call with a status would not free memory, because
         * the status is queued behind the data that the client is not reading. Any thread may call this method.
         */
        void reset() {
            later(this::resetNow);
        }

        /** Resets the stream after the delay, unless its call has ended by then. */
        void resetAfter(Duration delay, BooleanSupplier hasEnded) {
            Runnable check = () -> {
                if (!hasEnded.getAsBoolean()) {
                    resetNow();
                }
            };
            var _ = connection.eventLoop().schedule(check, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        /** Discards the unsent data of a call that gRPC has cancelled, for example at its deadline. */
        void cancelled() {
            // closeIfReset must run after gRPC's own task that resets the stream. gRPC may not have queued that task
            // yet, so go through the event loop's queue twice.
            later(() -> later(this::closeIfReset));
        }

        private void resetNow() {
            if (http2.connection().stream(id) == null) {
                return;
            }
            var _ = http2.resetStream(context, id, Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
            // gRPC has not noticed the reset above, and a stream error is the only way to notify it. The error also
            // flushes the connection, and does not cause a second RST_STREAM. The code must be CANCEL, because gRPC
            // counts any other code against the client's limit on resets.
            http2.onError(
                    context, true, Http2Exception.streamError(id, Http2Error.CANCEL, "the client is not reading"));
            closeIfReset();
        }

        /**
         * Closes a stream that has been reset, to free its data. Netty itself closes the stream only after writing
         * RST_STREAM, and cannot write that frame while the socket is full.
         */
        private void closeIfReset() {
            Http2Stream stream = http2.connection().stream(id);
            if (stream != null && stream.isResetSent()) {
                stream.close();
            }
        }

        private void later(Runnable task) {
            // Skip the task if the connection is closed. Its streams are gone, and its event loop may have stopped.
            if (connection.isOpen()) {
                connection.eventLoop().execute(task);
            }
        }
    }

    /**
     * Observes request data, resets, replies to probes and window updates. A window update shows that the client has
     * read response data.
     */
    private final class FrameObserver extends Http2FrameListenerDecorator {

        private final Http2Connection streams;

        FrameObserver(Http2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.streams = http2.connection();
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
                throws Http2Exception {
            Http2Stream stream = streams.stream(id);
            Receiver receiver = stream == null ? null : stream.getProperty(receiverKey);
            if (receiver != null) {
                receiver.received(data.readableBytes());
                if (!isLast) {
                    resizeWindow(stream, receiver.wantsSmallWindow());
                }
            }
            if (receiver == null || !receiver.wantsCopy(data.readableBytes())) {
                return super.onDataRead(context, id, data, padding, isLast);
            }
            // A frame is a slice of the socket's read buffer, and would keep all of that buffer in memory.
            ByteBuf copy = context.alloc().directBuffer(data.readableBytes()).writeBytes(data);
            try {
                return super.onDataRead(context, id, copy, padding, isLast);
            } finally {
                copy.release();
            }
        }

        /**
         * Sets the size of the stream's receive window. The size applies from the next window update, so the client can
         * still send the bytes that it was already allowed to send.
         */
        private void resizeWindow(Http2Stream stream, boolean isSmall) throws Http2Exception {
            Http2LocalFlowController flow = streams.local().flowController();
            int change = (isSmall ? SMALL_WINDOW_BYTES : flow.initialWindowSize()) - flow.initialWindowSize(stream);
            if (change != 0) {
                flow.incrementWindowSize(stream, change);
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long code) throws Http2Exception {
            Http2Stream stream = streams.stream(id);
            ConsumerPeer peer = stream == null ? null : stream.getProperty(peerKey);
            if (peer != null) {
                peer.resetReceived();
            }
            super.onRstStreamRead(context, id, code);
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext context, long payload) throws Http2Exception {
            isProbing = false;
            if (payload != PROBE_PAYLOAD) {
                super.onPingAckRead(context, payload);
            }
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
            Http2Stream stream = streams.stream(id);
            OutboundFlow outbound = stream == null ? null : stream.getProperty(outboundKey);
            if (outbound != null) {
                outbound.recordProgress();
            }
            super.onWindowUpdateRead(context, id, bytes);
        }
    }

    LargeSendBudget.Connection budget() {
        return budget;
    }

    Channel socket() {
        return connection;
    }
}
