package io.mq.cluster.jgroups;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Message.Flag;

/**
 * A request-response protocol over a JGroups channel. Requests and responses are plain byte arrays.
 *
 * <table>
 * <caption>Message format</caption>
 * <tr><td>1 byte</td><td>type: 1 request, 2 response, 3 error, 4 ordered request</td></tr>
 * <tr><td>8 bytes</td><td>request id, assigned by the requester</td></tr>
 * <tr><td>the rest</td><td>the body; for an error, its message in UTF-8</td></tr>
 * </table>
 *
 * <p>Sending never blocks, because all messages bypass the flow control of JGroups. The callers bound the data in
 * flight: a journal has few proposals outstanding, and a node requests the chunks of a file one at a time.
 *
 * <p>Thread-safe.
 */
final class ChannelCalls {

    /** Handles a request from another member. May block. */
    @FunctionalInterface
    interface CallHandler {
        byte[] answer(Address from, byte[] request) throws IOException;
    }

    /** Receives ordered requests from other members, in each sender's order. Must not block. */
    @FunctionalInterface
    interface OrderedCallHandler {
        void handleOrdered(Address from, byte[] request, Consumer<byte[]> answer);
    }

    private static final Logger LOG = System.getLogger(ChannelCalls.class.getName());

    private static final byte REQUEST = 1;
    private static final byte RESPONSE = 2;
    private static final byte ERROR = 3;
    private static final byte ORDERED_REQUEST = 4;
    private static final int HEADER_BYTES = 1 + Long.BYTES;

    /** The size limit of an unordered request. Such requests carry only a few names and numbers. */
    private static final int REQUEST_BYTES_MAX = 256 << 10;

    /**
     * The size limit of a response. A read of snapshot data returns at most 1 MiB, but the response that lists a
     * snapshot's pieces can be much larger.
     */
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    /** The limit on pending requests, which is well above what a node needs in normal operation. */
    private static final int PENDING_MAX = 1000;

    private final JChannel channel;
    private final Function<byte[], Executor> executors;
    private final CallHandler callHandler;
    private final OrderedCallHandler orderedHandler;
    private final AtomicLong requestIds = new AtomicLong();

    /** The requests that await a response, by request id. */
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

    /** The members of the current JGroups view, which is the list of reachable nodes. */
    private volatile List<Address> members = List.of();

    /** The nodes outside the view that have sent nothing since a request to them timed out. */
    private final Set<Address> silent = ConcurrentHashMap.newKeySet();

    private record Pending(Address to, CompletableFuture<byte[]> answer) {}

    /** @param executors selects the executor that handles a request; it may reject tasks */
    ChannelCalls(
            JChannel channel,
            Function<byte[], Executor> executors,
            CallHandler callHandler,
            OrderedCallHandler orderedHandler) {
        this.channel = channel;
        this.executors = executors;
        this.callHandler = callHandler;
        this.orderedHandler = orderedHandler;
    }

    /**
     * Sends a request to a member. The future fails with an {@link IOException} if the member leaves the JGroups view,
     * responds with an error, or times out. A request to a node that has already left the view is still sent, and fails
     * after the timeout if that node is down.
     */
    CompletableFuture<byte[]> call(Address to, byte[] request, Duration timeout) {
        if (request.length > REQUEST_BYTES_MAX) {
            return CompletableFuture.failedFuture(new IOException("a request of %d bytes is too large; the limit is %d"
                    .formatted(request.length, REQUEST_BYTES_MAX)));
        }
        return call(to, REQUEST, request, timeout);
    }

    /**
     * Like {@link #call}, but the recipient handles these requests in the order sent, and their size is not limited.
     *
     * <p>JGroups keeps a message until it is acknowledged, even after the call has timed out. A silent node therefore
     * gets only an empty request, which it rejects once it is reachable again.
     */
    CompletableFuture<byte[]> callOrdered(Address to, byte[] request, Duration timeout) {
        return silent.contains(to)
                ? call(to, REQUEST, new byte[0], timeout)
                : call(to, ORDERED_REQUEST, request, timeout);
    }

    private CompletableFuture<byte[]> call(Address to, byte kind, byte[] request, Duration timeout) {
        if (pending.size() >= PENDING_MAX) {
            return CompletableFuture.failedFuture(new IOException(
                    "%d requests are already waiting for responses; retry later".formatted(PENDING_MAX)));
        }
        long requestId = requestIds.incrementAndGet();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        boolean wasMember = members.contains(to);
        pending.put(requestId, new Pending(to, answer));
        try {
            send(to, kind, requestId, request);
            if (wasMember && !members.contains(to)) {
                // The member left during this call. The view change may have been handled before this request was
                // registered, so fail the request here.
                answer.completeExceptionally(unreachableError());
            }
        } catch (Exception e) {
            answer.completeExceptionally(
                    new IOException("cannot send a request to %s: %s".formatted(to, e.getMessage()), e));
        }
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? timedOut(to, timeout) : failure))
                .whenComplete((bytes, failure) -> pending.remove(requestId));
    }

    private IOException timedOut(Address to, Duration timeout) {
        if (!members.contains(to)) {
            silent.add(to);
        }
        return new IOException("%s did not respond within %d ms".formatted(to, timeout.toMillis()));
    }

    private void send(Address to, byte kind, long requestId, byte[] content) throws Exception {
        byte[] framed = ByteBuffer.allocate(HEADER_BYTES + content.length)
                .put(kind)
                .putLong(requestId)
                .put(content)
                .array();
        channel.send(new BytesMessage(to, framed).setFlag(Flag.NO_FC));
    }

    /** Handles an incoming message without blocking. Call this for every message on the channel. */
    void received(Message message) {
        if (!(message instanceof BytesMessage) || message.getLength() < HEADER_BYTES) {
            LOG.log(
                    Level.WARNING,
                    "Ignoring a message from {0} that does not follow the mq protocol",
                    message.getSrc());
            return;
        }
        silent.remove(message.getSrc());
        ByteBuffer framed = ByteBuffer.wrap(message.getArray(), message.getOffset(), message.getLength());
        byte kind = framed.get();
        long requestId = framed.getLong();
        byte[] content = new byte[framed.remaining()];
        framed.get(content);
        if (kind == REQUEST) {
            answer(message.getSrc(), requestId, content);
            return;
        }
        if (kind == ORDERED_REQUEST) {
            Address from = message.getSrc();
            orderedHandler.handleOrdered(from, content, answer -> reply(from, RESPONSE, requestId, answer));
            return;
        }
        Pending pendingRequest = pending.get(requestId);
        if (pendingRequest == null || !pendingRequest.to().equals(message.getSrc())) {
            LOG.log(Level.DEBUG, "A response from {0} arrived too late", message.getSrc());
        } else if (kind == RESPONSE) {
            pendingRequest.answer().complete(content);
        } else {
            pendingRequest.answer().completeExceptionally(new IOException(new String(content, StandardCharsets.UTF_8)));
        }
    }

    private void answer(Address from, long requestId, byte[] request) {
        try {
            executors.apply(request).execute(() -> {
                try {
                    byte[] answer = callHandler.answer(from, request);
                    if (answer.length > RESPONSE_BYTES_MAX) {
                        throw new IOException("the response of %d bytes is too large; the limit is %d"
                                .formatted(answer.length, RESPONSE_BYTES_MAX));
                    }
                    reply(from, RESPONSE, requestId, answer);
                } catch (IOException | RuntimeException e) {
                    LOG.log(Level.DEBUG, "A request from another node failed", e);
                    replyWithError(from, requestId, e.getMessage() == null ? e.toString() : e.getMessage());
                }
            });
        } catch (RejectedExecutionException e) {
            replyWithError(from, requestId, "the node has too many pending requests");
        }
    }

    private void replyWithError(Address from, long requestId, String reason) {
        reply(from, ERROR, requestId, reason.getBytes(StandardCharsets.UTF_8));
    }

    private void reply(Address to, byte kind, long requestId, byte[] content) {
        try {
            send(to, kind, requestId, content);
        } catch (Exception e) {
            LOG.log(Level.DEBUG, "Could not send a response to {0}: {1}", to, e.getMessage());
        }
    }

    /** Updates the view, and fails the pending requests to members that have left it. */
    void updateView(Collection<Address> present) {
        List<Address> gone =
                members.stream().filter(member -> !present.contains(member)).toList();
        members = List.copyOf(present);
        silent.clear();
        pending.values().stream()
                .filter(pendingRequest -> gone.contains(pendingRequest.to()))
                .forEach(pendingRequest -> pendingRequest.answer().completeExceptionally(unreachableError()));
    }

    /** Fails the requests that await a response. Call this after closing the channel. */
    void failPending() {
        pending.values().forEach(each -> each.answer().completeExceptionally(new IOException("this node is stopping")));
    }

    private static IOException unreachableError() {
        return new IOException("the node has become unreachable");
    }
}
