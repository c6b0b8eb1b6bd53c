package io.mq.web.grizzly;

import io.mq.web.request.OtherApplications;
import io.mq.web.transport.Upload;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.HttpHeader;
import org.glassfish.grizzly.http.HttpProbe;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.util.Header;

/** Handles an HTTP/1 request's headers as soon as they are parsed, before any filter sees the request. */
final class RequestHeadProbe extends HttpProbe.Adapter {
    /** The request line and headers with their line ends, for which Grizzly has no getter. */
    private static final VarHandle HEAD_BYTES = findHeadBytes();

    private static VarHandle findHeadBytes() {
        try {
            return MethodHandles.privateLookupIn(HttpHeader.class, MethodHandles.lookup())
                    .findVarHandle(HttpHeader.class, "headerBuffer", Buffer.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("mq does not support this version of Payara", e);
        }
    }

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onHeaderParseEvent(Connection connection, HttpHeader head, int size) {
        HttpRequestPacket request = (HttpRequestPacket) head;
        requireSafeLines((Buffer) HEAD_BYTES.get(head), size);
        Upload.requireDecodable(request.getHeaders().values(Header.TransferEncoding));
        declineUpgrade(request);
    }

    /**
     * Makes Grizzly respond with 400 to NUL, a bare CR or a bare LF in the headers (RFC 9110, 5.5), because a proxy may
     * have split such lines differently. The launcher turns off Grizzly's own check, which also rejects non-ASCII bytes.
     */
    private static void requireSafeLines(Buffer head, int size) {
        boolean isInHeaders = false;
        for (int i = 1; i < size - 1; i++) {
            byte b = head.get(i);
            boolean isSafe = switch (b) {
                case 0 -> false;
                case '\r' -> head.get(i + 1) == '\n';
                // Grizzly joins a folded line in place, which can overwrite the CR.
                case '\n' -> head.get(i - 1) == '\r' || head.get(i + 1) == ' ' || head.get(i + 1) == '\t';
                default -> true;
            };
            if (isInHeaders && !isSafe) {
                throw new IllegalArgumentException("a header contains NUL, or a bare CR or LF");
            }
            isInHeaders |= b == '\n';
        }
    }

    /**
     * Removes the offer of another protocol (RFC 9110, 7.8). Grizzly would switch to HTTP/2 before it has read the body,
     * and for any other offer it would treat the rest of the connection as the body.
     */
    static void declineUpgrade(HttpRequestPacket request) {
        if (request.isUpgrade() && !OtherApplications.serve(request.getRequestURI())) {
            request.getUpgradeDC().recycle();
            request.getHeaders().removeHeader(Header.Upgrade);
            request.setIgnoreContentModifiers(false);
        }
    }
}
