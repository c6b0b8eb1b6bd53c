package io.mq.web.grizzly;

import io.mq.web.request.OtherApplications;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;

/**
 * Marks a request as complete if it has an Upgrade header and no body. Without this probe, reading the body would
 * block, because Grizzly treats the rest of the connection as the body even when it ignores the upgrade. Such requests
 * are common: Apache HttpClient sends an Upgrade header with every GET.
 */
public final class IgnoredUpgradeProbe extends HttpServerProbe.Adapter {

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onRequestReceiveEvent(HttpServerFilter filter, Connection connection, Request request) {
        HttpRequestPacket packet = request.getRequest();
        if (packet.isIgnoreContentModifiers()
                && packet.getContentLength() <= 0
                && !packet.isChunked()
                && !OtherApplications.serve(packet.getRequestURI())) {
            packet.setExpectContent(false);
        }
    }
}
