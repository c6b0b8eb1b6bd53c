package io.mq.web.grizzly;

import io.mq.web.filter.EarlyRequest;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.StreamSupport;
import org.glassfish.grizzly.http.HttpRequestPacket;

/** Presents a request to the authenticator, which must also load on servers without Grizzly. */
record GrizzlyRequest(HttpRequestPacket packet) implements EarlyRequest {

    @Override
    public String getHeader(String name) {
        return packet.getHeader(name);
    }

    @Override
    public List<String> getHeaders(String name) {
        return StreamSupport.stream(packet.getHeaders().values(name).spliterator(), false)
                .toList();
    }

    @Override
    public String getRemoteAddress() {
        return packet.getRemoteAddress();
    }

    @Override
    public String getConnectionId() {
        return Long.toString(packet.getConnection().getId());
    }

    @Override
    public List<X509Certificate> getClientCertificates() {
        return TlsFilter.clientCertificates(packet.getConnection());
    }

    @Override
    public Object getAttribute(String name) {
        return packet.getAttribute(name);
    }

    @Override
    public void setAttribute(String name, Object value) {
        packet.setAttribute(name, value);
    }
}
