package io.mq.grpc.warmup;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * A blocking gRPC client that writes HTTP/2 frames (RFC 9113) itself and discards the responses. gRPC's own client would
 * take half of the warm-up's CPU time, and have the JIT compiler optimize Netty for code that a server never runs.
 *
 * <p>It does no flow control, so less than half of the server's window may be sent between two calls of {@link #await}.
 * Not thread-safe.
 */
final class FrameClient {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int WINDOW_BYTES = 1 << 30;

    private final DataInputStream in;
    private final DataOutputStream out;
    private final DefaultHttp2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
    private int lastStream = -1;
    private int openCalls;

    FrameClient(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        write(
                Http2FrameTypes.SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
                        .putInt(WINDOW_BYTES)
                        .array());
        write(
                Http2FrameTypes.WINDOW_UPDATE,
                0,
                0,
                ByteBuffer.allocate(4).putInt(WINDOW_BYTES).array());
    }

    /** Starts equal unary calls. Only a single call gets a deadline, so that the server sees calls with and without. */
    <Q extends MessageLite> void call(MethodDescriptor<Q, ?> method, Q request, int times) throws IOException {
        byte[] message = frame(request);
        Http2Headers headers = requestHeaders(method);

        byte[] block = encode(times == 1 ? headers.add("grpc-timeout", TIMEOUT_MILLIS + "m") : headers);
        for (int i = 0; i < times; i++) {
            // The first block has put all headers into HPACK's table, so the later blocks are equal.
            block = i == 1 ? encode(headers) : block;
            write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, open(block), message);
            openCalls++;
        }
    }

    /** Starts a call that stays open until the server stops, and returns its stream id. */
    int open(MethodDescriptor<?, ?> method) throws IOException {
        return open(encode(requestHeaders(method)));
    }

    private int open(byte[] headerBlock) throws IOException {
        lastStream += 2;
        write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, lastStream, headerBlock);
        return lastStream;
    }

    void send(int stream, MessageLite request, boolean isLast) throws IOException {
        write(Http2FrameTypes.DATA, isLast ? Http2Flags.END_STREAM : 0, stream, frame(request));
    }

    /** Reads until all unary calls have ended. */
    void await() throws IOException {
        out.flush();
        while (openCalls > 0) {
            int lengthAndType = in.readInt();
            int flags = in.readByte();
            in.skipNBytes(Integer.BYTES);
            byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
            byte type = (byte) lengthAndType;
            switch (type) {
                case Http2FrameTypes.HEADERS -> openCalls -= (flags & Http2Flags.END_STREAM) == 0 ? 0 : 1;
                case Http2FrameTypes.SETTINGS, Http2FrameTypes.PING -> {
                    if (flags != Http2Flags.ACK) {
                        write(type, Http2Flags.ACK, 0, type == Http2FrameTypes.PING ? payload : new byte[0]);
                    }
                }
                case Http2FrameTypes.RST_STREAM, Http2FrameTypes.GO_AWAY ->
                    throw new IOException("the server has aborted a call");
                default -> {}
            }
        }
    }

    private byte[] encode(Http2Headers headers) throws IOException {
        ByteBuf block = Unpooled.buffer();
        try {
            hpack.encodeHeaders(lastStream, headers, block);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
        return ByteBufUtil.getBytes(block);
    }

    private static Http2Headers requestHeaders(MethodDescriptor<?, ?> method) {
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("localhost")
                .path("/" + method.getFullMethodName())
                .add("content-type", "application/grpc")
                .add("te", "trailers")
                .add("user-agent", "mq-warm-up");
    }

    private static byte[] frame(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(5 + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private void write(byte type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << Byte.SIZE | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }
}
