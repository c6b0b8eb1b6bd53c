package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.netty.GrpcSslContexts;
import io.mq.core.tls.OpenSsl;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests which clients are accepted with TLS, which are accepted in plaintext, and which are rejected. */
class TlsTest {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    @TempDir
    private static Path directory;

    private static OpenSsl files;

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    /** This server presents one certificate to clients and a different one to other nodes. */
    @RegisterExtension
    final ServerFixture server = ServerFixture.with(
            "mq.tls.certificate=" + files.file("server.pem"),
            "mq.tls.key=" + files.file("server.key"),
            "mq.access.sign-in=off",
            "mq.tls.client-authority=" + files.file("clients.pem"),
            "mq.cluster.tls.keystore=" + files.file("node.both"),
            "mq.cluster.tls.truststore=" + files.file("nodes.pem"));

    /** A follower of {@code server} whose clients do not use TLS yet. */
    @RegisterExtension
    final ServerFixture follower = ServerFixture.with(
                    "mq.tls.certificate=" + files.file("server.pem"),
                    "mq.tls.key=" + files.file("server.key"),
                    "mq.tls.accept-plain=true",
                    "mq.cluster.tls.keystore=" + files.file("node.both"),
                    "mq.cluster.tls.truststore=" + files.file("nodes.pem"))
            .ledBy(leadership);

    @BeforeAll
    static void create() throws Exception {
        files = OpenSsl.in(directory);
        for (String authority : new String[] {"clients", "nodes", "others"}) {
            files.authority(authority);
        }
        files.certificate("server", "clients", KEY, "subjectAltName=DNS:mq.example");
        files.certificate("node", "nodes", KEY, "subjectAltName=IP:127.0.0.1");
        files.join("node.both", "node.pem", "node.key");
        files.certificate("known", "clients", KEY, "extendedKeyUsage=clientAuth");
        // The impostor CA needs the trusted CA's name. A client presents its certificate only if the server lists the
        // issuer's name as trusted.
        OpenSsl impostor = OpenSsl.in(directory.resolve("impostor"));
        impostor.authority("clients");
        impostor.certificate("known", "clients", KEY, "extendedKeyUsage=clientAuth");
    }

    private static SslContextBuilder trusting(String authority) {
        return GrpcSslContexts.forClient()
                .trustManager(files.file(authority + ".pem").toFile());
    }

    private static SslContextBuilder as(String client) {
        return trusting("clients")
                .keyManager(
                        files.file(client + ".pem").toFile(),
                        files.file(client + ".key").toFile());
    }

    private static MessageQueueServiceBlockingStub queue(ServerFixture of, SslContextBuilder tls) throws Exception {
        var context = tls.build();
        ManagedChannel channel = of.newChannel(
                builder -> builder.useTransportSecurity().sslContext(context).overrideAuthority("mq.example"));
        return ServerFixture.queue(channel);
    }

    private static void assertServed(MessageQueueServiceBlockingStub queue) {
        assertThat(queue.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsCount())
                .isZero();
    }

    private static void assertNotServed(MessageQueueServiceBlockingStub queue) {
        assertThatCall(() -> queue.listTopics(ListTopicsRequest.getDefaultInstance()))
                .hasCode(Code.UNAVAILABLE);
    }

    @Test
    void clientCertificateIsOptionalButMustBeTrusted() throws Exception {
        assertServed(queue(server, trusting("clients")));
        assertServed(queue(server, as("known")));
        assertServed(queue(server, as("node")));
        assertNotServed(queue(server, as("impostor/known")));
        assertNotServed(queue(server, trusting("others")));
        assertNotServed(server.queue());
    }

    @Test
    void rejectsObsoleteTlsVersion() throws Exception {
        assertServed(queue(server, trusting("clients").protocols("TLSv1.2")));
        assertNotServed(queue(server, trusting("clients").protocols("TLSv1.1")));
    }

    @Test
    void clientsWithAndWithoutTlsAreServedAtOneAddress() throws Exception {
        leadership.thisNodeLeads();

        assertServed(queue(follower, trusting("clients")));
        assertServed(follower.queue());
    }

    @Test
    void callsAreForwardedWithTheNodeCertificates() throws Exception {
        leadership.leads("n1", server.address(), true);

        follower.createTopic("t", 1);
        follower.publish("t", "x".repeat(100_000));

        assertThat(follower.subscribe(Requests.reader("t")).awaitTexts(1)).hasSize(1);
        assertThat(queue(server, trusting("clients"))
                        .listTopics(ListTopicsRequest.getDefaultInstance())
                        .getTopicsCount())
                .isEqualTo(1);
    }
}
