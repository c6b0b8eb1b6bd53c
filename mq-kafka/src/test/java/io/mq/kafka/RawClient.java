package io.mq.kafka;

import static io.mq.core.error.ExpectedErrors.type;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A blocking connection that sends exactly the requests or bytes that a test gives it. */
public final class RawClient implements AutoCloseable {

    /** How a call fails if the node has closed the connection or its listener. */
    public static final Predicate<Throwable> DISCONNECTED = type(EOFException.class, SocketException.class);

    private final Socket socket;
    private final Deque<RequestHeader> unanswered = new ArrayDeque<>();
    private int correlationId;

    public RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) TestKafka.TIMEOUT.toMillis());
    }

    /** Returns a request with its header, and without the size prefix. */
    public static byte[] encode(ApiMessage request, int version, int correlationId) {
        RequestHeader header = header(request, version, correlationId);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    private static RequestHeader header(ApiMessage request, int version, int correlationId) {
        return new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "raw", correlationId);
    }

    /** Sends a request and returns its response, such as a {@code FetchResponseData}. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <R extends ApiMessage> R call(ApiMessage request, int version) {
        send(request, version);
        return receive();
    }

    /** Sends a request whose response {@link #receive} returns later. */
    public void send(ApiMessage request, int version) {
        sendOneWay(request, version);
        unanswered.add(header(request, version, correlationId));
    }

    /** Sends a request that has no response. */
    public void sendOneWay(ApiMessage request, int version) {
        sendFrame(encode(request, version, ++correlationId));
    }

    public void sendFrame(byte[] frame) {
        sendBytes(ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array());
    }

    public void sendBytes(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the response to the oldest unanswered request, and checks its correlation id. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R extends ApiMessage> R receive() {
        return (R) receiveResponse().data();
    }

    public AbstractResponse receiveResponse() {
        return AbstractResponse.parseResponse(receiveFrame(), unanswered.remove());
    }

    public ByteBuffer receiveFrame() {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return ByteBuffer.wrap(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the server's next move, and returns whether it closed the connection instead of sending a byte. */
    public boolean isClosedByServer() {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Socket socket() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
