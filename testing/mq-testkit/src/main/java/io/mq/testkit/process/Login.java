package io.mq.testkit.process;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.mq.client.MqClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A client's TLS settings and credentials. It holds the paths of secrets, not their values.
 *
 * @param authorities a PEM file of trusted CA certificates; empty for plaintext
 * @param user the user name; empty for a token or for anonymous access
 * @param secret a file with the password or token; empty for anonymous access
 */
public record Login(Optional<Path> authorities, Optional<String> user, Optional<Path> secret) {

    /** Anonymous access without TLS. */
    public static final Login NONE = new Login(Optional.empty(), Optional.empty(), Optional.empty());

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Applies this login to a Java client. */
    public MqClient.Builder applyTo(MqClient.Builder client) {
        authorities.ifPresent(client::tls);
        user.ifPresentOrElse(
                name -> client.user(name, password()), () -> secret.ifPresent(token -> client.token(text(token))));
        return client;
    }

    /** Reads the password. The login must have a user. */
    public String password() {
        return text(secret.orElseThrow());
    }

    /** Returns a builder for a gRPC channel that uses this login. */
    public NettyChannelBuilder channel(String address) {
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget(address, channelCredentials());
        authorization().ifPresent(header -> {
            Metadata headers = new Metadata();
            headers.put(AUTHORIZATION, header);
            channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        });
        return channel;
    }

    private ChannelCredentials channelCredentials() {
        if (authorities.isEmpty()) {
            return InsecureChannelCredentials.create();
        }
        try {
            return TlsChannelCredentials.newBuilder()
                    .trustManager(authorities.get().toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a builder for an HTTP request with these credentials. */
    public HttpRequest.Builder request(URI uri) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        authorization().ifPresent(header -> request.header("Authorization", header));
        return request;
    }

    /** Returns a reusable HTTP client with these TLS settings, to send a {@link #request}. */
    public HttpClient http() {
        HttpClient.Builder client = HttpClient.newBuilder();
        authorities.ifPresent(file -> client.sslContext(trusting(file)));
        return client.build();
    }

    private static SSLContext trusting(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("authority-" + trusted.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(file + " has no certificates that can be trusted", e);
        }
    }

    private Optional<String> authorization() {
        return secret.map(Login::text)
                .map(text -> user.map(name -> basic(name, text)).orElse("Bearer " + text));
    }

    private static String basic(String name, String password) {
        byte[] both = (name + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).replaceAll("\\A\\x{FEFF}|\\v+\\z", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
