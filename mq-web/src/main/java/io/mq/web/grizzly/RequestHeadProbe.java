package io.mq.web.grizzly;

import io.mq.web.request.OtherApplications;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.HttpHeader;
import org.glassfish.grizzly.http.HttpProbe;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.util.DataChunk;
import org.glassfish.grizzly.http.util.Header;
import org.glassfish.grizzly.http.util.MimeHeaders;

/** Handles an HTTP/1 request's headers as soon as they are parsed, before any filter sees the request. */
final class RequestHeadProbe extends HttpProbe.Adapter {

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onHeaderParseEvent(Connection connection, HttpHeader head, int size) {
        HttpRequestPacket request = (HttpRequestPacket) head;
        requireSafeValues(request.getHeaders());
        declineUpgrade(request);
        if (request.isChunked() && request.requiresAcknowledgement()) {
            // Grizzly passes a chunked request to the filters only with its first chunk, which the client holds back.
            Connection<?> client = connection;
            Admission.acknowledge(request, response -> client.write(response, null));
        }
    }

    /**
     * Makes Grizzly respond with 400 to CR or NUL in a value (RFC 9110, 5.5). The launcher turns off Grizzly's own
     * check, which also rejects non-ASCII bytes.
     */
    private static void requireSafeValues(MimeHeaders headers) {
        for (int i = 0; i < headers.size(); i++) {
            DataChunk value = headers.getValue(i);
            if (value.indexOf('\r', 0) >= 0 || value.indexOf('\0', 0) >= 0) {
                throw new IllegalArgumentException("a header value contains CR or NUL");
            }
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
