package io.mq.kafka.transport;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryAccount.Reservation;
import io.mq.core.session.auth.Credentials;
import io.mq.kafka.auth.Login;
import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/**
 * Cuts a connection's bytes into frames. It reserves a frame's memory before it reads the frame, and reads at most
 * {@link #SMALL_BYTES} beyond what it has reserved.
 *
 * <p>Confined to the connection's event loop.
 */
final class FrameReader {

    /** Heartbeats, commits and most fetches are smaller. They do not wait in line behind large frames. */
    static final int SMALL_BYTES = 4 << 10;

    /** Fits the longest credentials. */
    static final int UNAUTHENTICATED_BYTES_MAX = Credentials.HEADERS_BYTES_MAX;

    /** Larger reads from the socket are no faster. */
    private static final int READ_BYTES_MAX = 256 << 10;

    private final ListenerResources shared;
    private final ClientClock clock;
    private final Executor loop;
    private final Runnable resume;
    private final Deque<ByteBuf> unread = new ArrayDeque<>();
    private final ByteBuffer size = ByteBuffer.allocate(Integer.BYTES);

    /** Not null while the next frame waits for memory. */
    private Reservation reservation;

    /** Not null while a frame is arriving. */
    private Frame frame;

    private long frameStartNanos;
    private long readNanos;

    /** @param resume called on the loop when a frame that waited for memory may be read */
    FrameReader(ListenerResources shared, ClientClock clock, Executor loop, Runnable resume) {
        this.shared = shared;
        this.clock = clock;
        this.loop = loop;
        this.resume = resume;
    }

    /** Returns the allocator that sizes the reads from the socket. */
    RecvByteBufAllocator readSizes() {
        return new DefaultMaxMessagesRecvByteBufAllocator(16) {
            @Override
            public ExtendedHandle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public int guess() {
                        return SMALL_BYTES
                                + (frame == null ? 0 : Math.min(frame.bytes().remaining(), READ_BYTES_MAX));
                    }
                };
            }
        };
    }

    void add(ByteBuf bytes) {
        unread.add(bytes);
        readNanos = clock.nanos();
    }

    boolean hasUnread() {
        return !unread.isEmpty();
    }

    /** Returns whether a frame holds memory or waits for it. */
    boolean isInFrame() {
        return !size.hasRemaining();
    }

    boolean waitsForMemory() {
        return reservation != null;
    }

    /** Returns whether a frame arrives so slowly that its memory should go to others who wait. */
    boolean isStalled(long nowNanos) {
        return frame != null
                && ListenerResources.isTooSlow(
                        frame.bytes().position(),
                        nowNanos - frameStartNanos,
                        nowNanos - Math.max(frameStartNanos, readNanos))
                && ListenerResources.isScarce(shared.requests());
    }

    /**
     * Returns the next complete frame, or null if bytes or memory are missing.
     *
     * @param isIdle whether the connection has no other request in progress
     * @throws RuntimeException if the frame is refused
     */
    Frame next(Login login, boolean isIdle) {
        if (!fill(size)) {
            return null;
        }
        if (frame == null) {
            frame = allocate(size.getInt(0), login, isIdle);
            frameStartNanos = clock.nanos();
        }
        if (frame == null || !fill(frame.bytes())) {
            return null;
        }
        Frame complete = frame;
        frame = null;
        size.clear();
        complete.bytes().flip();
        return complete;
    }

    private Frame allocate(int bytes, Login login, boolean isIdle) {
        int bytesMax = shared.config().frameBytesMax();
        if (bytes <= 0 || bytes > bytesMax) {
            throw new OversizedRequestException(bytes, bytesMax);
        }
        if (!login.isAuthenticated() && bytes > UNAUTHENTICATED_BYTES_MAX) {
            // A client with a certificate may begin with a large Produce request.
            login.signInWithoutSasl();
        }
        if (!login.isAuthenticated()) {
            // Strangers must not stand in line with the requests of users.
            if (!shared.tryAcquireForConnection(bytes)) {
                throw shared.connections().refusal();
            }
            return new Frame(bytes, shared.connections());
        }
        MemoryAccount account = shared.requests();
        if (reservation == null) {
            if (isIdle && bytes <= SMALL_BYTES && account.used() < account.limit() + account.limit() / 4) {
                account.charge(bytes);
                return new Frame(bytes, account);
            }
            reservation = ListenerResources.reserve(account, bytes);
            if (!reservation.isGranted()) {
                var unused = reservation.granted(loop).thenRun(resume);
            }
        }
        if (!reservation.isGranted()) {
            return null;
        }
        account.charge(bytes);
        reservation.close();
        reservation = null;
        return new Frame(bytes, account);
    }

    private boolean fill(ByteBuffer target) {
        while (target.hasRemaining() && hasUnread()) {
            ByteBuf source = unread.element();
            int count = Math.min(source.readableBytes(), target.remaining());
            source.readBytes(target.array(), target.arrayOffset() + target.position(), count);
            target.position(target.position() + count);
            if (!source.isReadable()) {
                unread.remove().release();
            }
        }
        return !target.hasRemaining();
    }

    /** Keeps only the unread bytes, instead of the large buffer that they arrived in. */
    void shrink() {
        ByteBuf rest = unread.peek();
        if (rest != null && rest.capacity() > 2 * SMALL_BYTES && rest.readerIndex() > 0) {
            unread.remove();
            unread.addFirst(rest.copy());
            rest.release();
        }
    }

    void close() {
        unread.forEach(ByteBuf::release);
        unread.clear();
        if (reservation != null) {
            reservation.close();
        }
        if (frame != null) {
            frame.release();
            frame = null;
        }
    }
}
