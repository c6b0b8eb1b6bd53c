package io.mq.kafka;

import io.mq.core.tls.OpenSsl;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;

/** A certificate authority with the node's certificate and those of clients, made once for all tests. */
public final class TestCertificates {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    private static final OpenSsl FILES = create();

    private TestCertificates() {}

    private static OpenSsl create() {
        try {
            Path directory =
                    Files.createTempDirectory(Path.of("target"), "tls-").toAbsolutePath();
            OpenSsl files = OpenSsl.in(directory);
            files.authority("ca");
            files.certificate("server", "ca", KEY, "subjectAltName=IP:127.0.0.1");
            files.certificate("admin", "ca", KEY, "extendedKeyUsage=clientAuth");
            files.certificate("stranger", "ca", KEY, "extendedKeyUsage=clientAuth");
            // A client presents its certificate only if the issuer has the name of a trusted authority.
            OpenSsl impostor = OpenSsl.in(directory.resolve("impostor"));
            impostor.authority("ca");
            impostor.certificate("admin", "ca", KEY, "extendedKeyUsage=clientAuth");
            return files;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static Path authority() {
        return FILES.file("ca.pem");
    }

    /** Returns a node that requires authentication and TLS, and accepts client certificates. */
    public static TestKafka securedNode() {
        return TestKafka.with(
                "mq.access.sign-in=required",
                "mq.tls.certificate=" + FILES.file("server.pem"),
                "mq.tls.key=" + FILES.file("server.key"),
                "mq.tls.client-authority=" + authority());
    }

    /** @param name {@code admin}, {@code stranger} or {@code impostor/admin}; empty for no client certificate */
    public static SocketFactory sockets(String name) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(authority().toFile());
        if (!name.isEmpty()) {
            builder.keyManager(
                    FILES.file(name + ".pem").toFile(),
                    FILES.file(name + ".key").toFile());
        }
        try {
            return ((JdkSslContext) builder.build()).context().getSocketFactory();
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }
}
