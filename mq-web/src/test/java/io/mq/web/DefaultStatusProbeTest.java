package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.grizzly.DefaultStatusProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.glassfish.grizzly.http.server.HttpHandler;
import org.glassfish.grizzly.http.server.HttpServer;
import org.glassfish.grizzly.http.server.NetworkListener;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.server.Response;
import org.junit.jupiter.api.Test;

class DefaultStatusProbeTest {

    @Test
    void apiRequestThatTheContainerDropsIsNotAcknowledged() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        NetworkListener listener = new NetworkListener("test", loopback.getHostAddress(), 0);
        HttpServer server = new HttpServer();
        server.addListener(listener);
        server.getServerConfiguration()
                .getMonitoringConfig()
                .getWebServerConfig()
                .addProbes(new DefaultStatusProbe());
        server.getServerConfiguration().addHttpHandler(new HttpHandler() {
            @Override
            public void service(Request request, Response response) {}
        });
        server.start();
        try {
            RawHttp http = new RawHttp(new InetSocketAddress(loopback, listener.getPort()));

            assertThat(http.send("POST", "/api/v1/topics/t/messages", new byte[0])
                            .status())
                    .isEqualTo(500);
            assertThat(http.send("GET", "/other", new byte[0]).status()).isEqualTo(200);
        } finally {
            server.shutdownNow();
        }
    }
}
