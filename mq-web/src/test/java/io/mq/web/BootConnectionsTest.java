package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Leadership;
import io.mq.core.tls.OpenSsl;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that were opened before the TLS filter was installed. */
class BootConnectionsTest {

    private static final String CREATE = "/api/v1/topics";

    @TempDir
    private Path directory;

    private OpenSsl openSsl;
    private WebFixture node;

    private void start(boolean isMixed) throws Exception {
        openSsl = OpenSsl.in(directory.resolve("tls"));
        openSsl.authority("server");
        node = new WebFixture(
                directory.resolve("data"),
                Leadership.ALONE,
                Map.of(
                        "mq.access.sign-in", "off",
                        "mq.tls.certificate", openSsl.file("server.pem").toString(),
                        "mq.tls.key", openSsl.file("server.key").toString(),
                        "mq.tls.accept-plain", Boolean.toString(isMixed)));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void nodeThatRequiresTlsClosesThemWithoutServingTheRequest() throws Exception {
        start(false);
        SocketFactory plain = SocketFactory.getDefault();

        assertThat(post(plain, CREATE)).isEmpty();
        assertThat(post(plain, "/api/v1/topics/t/messages")).isEmpty();
        node.bypassExchangeFilterOnce();
        assertThat(post(plain, CREATE)).isEmpty();

        node.installTls();
        assertThat(post(plain, CREATE)).isEqualTo("HTTP/1.1 400");
        assertThat(post(secure(openSsl), CREATE)).isEqualTo("HTTP/1.1 201");
    }

    @Test
    void nodeThatAcceptsPlaintextServesThem() throws Exception {
        start(true);

        assertThat(post(SocketFactory.getDefault(), CREATE)).isEqualTo("HTTP/1.1 201");
    }

    /** Returns the response up to its status code. */
    private String post(SocketFactory sockets, String path) throws IOException {
        try (Socket socket =
                sockets.createSocket(node.address().getAddress(), node.address().getPort())) {
            socket.setSoTimeout(60_000);
            String request = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                    + "Content-Length: 12\r\n\r\n{\"name\":\"t\"}";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(12), UTF_8);
        }
    }

    static SocketFactory secure(OpenSsl openSsl) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream pem = Files.newInputStream(openSsl.file("server.pem"))) {
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
