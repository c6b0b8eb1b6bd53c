package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.mq.core.tls.OpenSsl;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS on gRPC and REST with curl, openssl and the gRPC Java client. */
class TlsIT {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    /** The time within which new connections must get a renewed certificate. */
    private static final Duration RENEWAL = Duration.ofSeconds(15);

    private static final int STREAMS = 1_000;

    @TempDir
    private static Path directory;

    private static OpenSsl files;
    private static ServerProcess server;

    @BeforeAll
    static void start() throws Exception {
        files = OpenSsl.in(directory.resolve("files"));
        files.authority("ca");
        files.authority("others");
        for (String name : List.of("first", "second")) {
            files.certificate(name, "ca", KEY, "subjectAltName=IP:127.0.0.1");
            files.join(name + ".both", name + ".pem", name + ".key");
        }
        files.certificate("alice", "ca", KEY, "extendedKeyUsage=clientAuth");
        files.certificate("stranger", "others", KEY, "extendedKeyUsage=clientAuth");
        installCertificate("first.both");
        server = ServerProcess.start(ServerOptions.in(directory.resolve("server"))
                .with("mq.tls.certificate", files.file("shown").toString())
                .with("mq.access.sign-in", "off")
                .with("mq.tls.client-authority", files.file("ca.pem").toString()));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    /** Replaces the server's certificate atomically, as renewal tools do. */
    private static void installCertificate(String name) throws IOException {
        Files.copy(files.file(name), files.file("next"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(files.file("next"), files.file("shown"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static ProgramRun curl(String options) throws IOException {
        return ProgramRun.in(
                files.directory(), "curl -sS --max-time 30 %s %s/health/ready".formatted(options, server.httpUrl()));
    }

    private static ProgramRun openssl(String address, String options) throws IOException {
        return ProgramRun.in(
                files.directory(),
                "openssl s_client -connect %s -CAfile ca.pem -verify_return_error %s".formatted(address, options));
    }

    private static List<String> addresses() {
        return List.of(server.grpcAddress(), server.httpUrl().replace("https://", ""));
    }

    private static ManagedChannel channel() {
        return new Login(Optional.of(files.file("ca.pem")), Optional.empty(), Optional.empty())
                .channel(server.grpcAddress())
                .build();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--http1.1 --tls-max 1.2", "--http1.1", "--http2", "--http2 --cert alice.pem --key alice.key"})
    void curlConnectsOverTls(String options) throws IOException {
        ProgramRun run = curl("--cacert ca.pem " + options);

        assertThat(run.output()).contains("\"UP\"");
        assertThat(run.status()).isZero();
    }

    @Test
    void untrustedCertificatesAndPlaintextAreRejected() throws IOException {
        assertThat(curl("--cacert ca.pem --cert stranger.pem --key stranger.key")
                        .output())
                .contains("alert")
                .doesNotContain("UP");
        assertThat(curl("--cacert others.pem").output()).contains("certificate").doesNotContain("UP");
        assertThat(ProgramRun.in(directory, "curl -sS " + server.httpUrl().replace("https", "http"))
                        .output())
                .contains("https://");
    }

    @Test
    void rejectsOverlongCertificateChainButAcceptsShortChain() throws Exception {
        List<String> chain = new ArrayList<>();
        String signer = "ca";
        for (int depth = 1; depth <= 50; depth++) {
            files.certificate("link" + depth, signer, KEY, "basicConstraints=CA:true", "keyUsage=keyCertSign");
            signer = "link" + depth;
            chain.add(0, signer + ".pem");
        }
        files.join("long.chain", chain.toArray(String[]::new));
        files.certificate("far", signer, KEY, "extendedKeyUsage=clientAuth");
        files.certificate("near", "link1", KEY, "extendedKeyUsage=clientAuth");

        // The server's Finished message shows whether it accepted the client's certificate. With TLS 1.2, the server
        // sends that message only after verifying the certificate.
        String finished = "<<< .*Finished";
        for (String address : addresses()) {
            assertThat(openssl(address, "-alpn h2 -tls1_2 -msg -cert far.pem -key far.key -cert_chain long.chain")
                            .output())
                    .contains("ServerHelloDone")
                    .doesNotContainPattern(finished);
            assertThat(openssl(address, "-alpn h2 -tls1_2 -msg -cert near.pem -key near.key -cert_chain link1.pem")
                            .output())
                    .containsPattern(finished);
        }
    }

    @Test
    void obsoleteProtocolsAndCiphersAreRefused() throws IOException {
        assertThat(openssl(addresses().get(0), "-alpn h2").output()).contains("ALPN protocol: h2");
        for (String address : addresses()) {
            assertThat(openssl(address, "-alpn h2").output()).contains("Verify return code: 0", "TLSv1.3");
            assertThat(openssl(address, "-alpn h2 -tls1_2").output()).contains("ECDHE-ECDSA-AES128-GCM-SHA256");
            assertThat(openssl(address, "-tls1_1 -cipher DEFAULT@SECLEVEL=0").output())
                    .contains("alert protocol version");
            assertThat(openssl(address, "-tls1_2 -cipher AES128-SHA:ECDHE-ECDSA-AES128-SHA")
                            .output())
                    .contains("alert handshake failure");
        }
    }

    @Test
    void certificateReloadKeepsStreamsOpen() throws Exception {
        AtomicInteger ended = new AtomicInteger();
        List<ManagedChannel> channels = new ArrayList<>();
        try (TestClient client = new TestClient(channel())) {
            client.createTopic("t", 1);
            for (int i = 0; i < STREAMS / 100; i++) {
                channels.add(channel());
            }
            AtomicInteger received = new AtomicInteger();
            for (int i = 0; i < STREAMS; i++) {
                follow(channels.get(i % channels.size()), received, ended);
            }
            client.publish("t", "before");
            await().atMost(ClusterServers.SOON).until(() -> received.get() == STREAMS);

            Files.writeString(files.file("shown"), "-----BEGIN CERTIFICATE-----\nhalf of it");
            await().atMost(RENEWAL)
                    .untilAsserted(() -> assertThat(curl("--cacert ca.pem").output())
                            .contains("mq.tls.certificate", "without its last line"));
            assertServesCertificate("first");
            installCertificate("second.both");
            await().atMost(RENEWAL).untilAsserted(() -> assertServesCertificate("second"));

            client.publish("t", "after");
            await().atMost(ClusterServers.SOON).until(() -> received.get() == 2 * STREAMS);
            assertThat(ended).hasValue(0);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static void assertServesCertificate(String name) throws IOException {
        for (String address : addresses()) {
            assertThat(openssl(address, "-alpn h2").output()).contains("subject=CN = " + name);
        }
    }

    private static void follow(ManagedChannel channel, AtomicInteger received, AtomicInteger ended) {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .setTopic("t")
                .setStart(StartPosition.newBuilder().setEarliest(true))
                .build();
        MessageQueueServiceGrpc.newStub(channel).subscribe(request, new StreamObserver<Message>() {
            @Override
            public void onNext(Message message) {
                received.incrementAndGet();
            }

            @Override
            public void onError(Throwable failure) {
                ended.incrementAndGet();
            }

            @Override
            public void onCompleted() {
                ended.incrementAndGet();
            }
        });
    }
}
