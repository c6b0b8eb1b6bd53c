package io.mq.system.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.file.NioDisk;
import io.mq.core.objectstore.ObjectStoreContract;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.tls.TestAuthority;
import io.mq.testkit.process.SeaweedFs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the S3 store against SeaweedFS, through a proxy that injects faults. */
class S3ObjectStoreIT extends ObjectStoreContract {

    private static final int MIB = 1 << 20;

    /** More than the socket buffers hold, so that a writer blocks when its peer stops reading. */
    private static final int LARGE_BYTES = 16 * MIB;

    @TempDir
    static Path directory;

    private static SeaweedFs server;
    private static SSLContext tls;

    private final Map<String, String> settings = new HashMap<>();
    private FaultProxy proxy;

    @BeforeAll
    static void startServer() throws Exception {
        server = SeaweedFs.start(directory.resolve("seaweed"));
        TestAuthority.create(directory);
        char[] password =
                Files.readString(directory.resolve("password")).strip().toCharArray();
        KeyStore keys = KeyStore.getInstance(directory.resolve("node.p12").toFile(), password);
        Files.writeString(
                directory.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                        .formatted(Base64.getMimeEncoder()
                                .encodeToString(keys.getCertificateChain("node")[1].getEncoded())));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, password);
        tls = SSLContext.getInstance("TLS");
        tls.init(factory.getKeyManagers(), null, null);
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void openStore() throws IOException {
        proxy = FaultProxy.start(ServerSocketFactory.getDefault(), server.port());
        settings.putAll(server.settings("tests/" + UUID.randomUUID()));
        set("endpoint", "http://127.0.0.1:" + proxy.port());
    }

    @AfterEach
    void stopProxy() {
        proxy.close();
    }

    /** Reopens the store with a changed setting. */
    private void set(String name, String value) throws IOException {
        if (store != null) {
            store.close();
        }
        settings.put("mq.store." + name, value);
        store = config(settings).open(new NioDisk()).orElseThrow();
    }

    private void useTls() throws IOException {
        proxy.close();
        proxy = FaultProxy.start(tls.getServerSocketFactory(), server.port());
        set("endpoint", "https://127.0.0.1:" + proxy.port());
        set("ca-file", directory.resolve("ca.pem").toString());
    }

    private static void assertFails(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .isExactlyInstanceOf(ObjectStoreException.class)
                .hasMessageContaining(message)
                .hasMessageNotContainingAny(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY)
                .hasNoCause();
    }

    @Test
    void listingFollowsPagesAndFailsIfOneIsLost() throws IOException {
        for (int i = 0; i < 1_005; i++) {
            put("a/" + i, 0);
        }

        assertThat(list("a/")).hasSize(1_005).doesNotHaveDuplicates();
        set("timeout", "2s");
        assertFails(() -> store.list("a/", (key, bytes) -> proxy.close()), "cannot list");
    }

    @Test
    void serverErrorsAreRetriedAndThenReported() throws IOException {
        proxy.respond(2, 500, "");
        put("a", 100);
        assertThat(get("a")).isEqualTo(content(100));

        set("timeout", "1s");
        proxy.respond(99, 503, "<Error><Code>Busy</Code><Message>%s</Message></Error>".formatted(SeaweedFs.ACCESS_KEY));
        assertFails(() -> get("a"), "HTTP 503 Busy (hidden)");
    }

    @Test
    void webServerIsNotMistakenForAnEmptyStore() {
        proxy.respond(1, 404, "<html/>");
        assertFails(() -> get("a"), "mq.store.endpoint");
        proxy.respond(1, 200, "<html/>");
        assertFails(() -> list(""), "not a valid S3 listing");
    }

    @Test
    void cutUploadIsRetriedAndNeverVisible() throws IOException {
        proxy.cut(3, MIB);
        assertFails(() -> put("a", 2 * MIB), "cannot write");
        assertThat(list("")).isEmpty();

        proxy.cut(1, MIB);
        put("a", 2 * MIB);
        assertThat(get("a")).isEqualTo(content(2 * MIB));
    }

    @Test
    void cutOrStalledDownloadIsResumedTwice() throws IOException {
        put("a", 4 * MIB);
        proxy.cut(2, MIB);
        assertThat(get("a")).isEqualTo(content(4 * MIB));
        proxy.cut(3, MIB);
        assertFails(() -> get("a"), "cannot read");

        set("timeout", "300ms");
        proxy.stall(9, MIB);
        assertFails(() -> get("a"), "timed out");
    }

    @Test
    void serverRefusesContentThatDiffersFromItsDigest() throws IOException {
        put("a", 100);
        set("timeout", "1s");
        AtomicInteger passes = new AtomicInteger();

        assertFails(
                () -> store.put("a", 1, () -> new ByteArrayInputStream(new byte[] {(byte) passes.incrementAndGet()})),
                "cannot write");

        set("timeout", "30s");
        assertThat(get("a")).isEqualTo(content(100));
    }

    @Test
    void closingADownloadDoesNotWaitForTheRest() throws IOException {
        put("a", 2 * MIB);
        set("timeout", "1h");
        proxy.stall(1, MIB);

        try (InputStream in = store.get("a")) {
            assertThat(in.readNBytes(10)).hasSize(10);
        }
    }

    @Test
    void silentServerTimesOut() throws IOException {
        set("timeout", "200ms");
        proxy.stall(3, 0);

        assertFails(() -> list(""), "timed out");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stalledUploadTimesOutWithoutAnInterrupt(boolean isTls) throws IOException {
        if (isTls) {
            useTls();
        }
        set("timeout", "300ms");
        proxy.stall(3, MIB);

        assertFails(() -> put("a", LARGE_BYTES), "timed out");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void closingTheStoreEndsAStalledUpload() throws Exception {
        useTls();
        set("timeout", "1h");
        proxy.stall(3, MIB);
        FutureTask<Void> upload =
                new FutureTask<>(() -> assertFails(() -> put("a", LARGE_BYTES), "cannot write"), null);
        new Thread(upload).start();
        proxy.awaitStall();

        store.close();

        upload.get();
    }

    @Test
    void privateCaIsTrustedOnlyIfConfigured() throws IOException {
        useTls();
        put("a", MIB);
        assertThat(get("a")).isEqualTo(content(MIB));

        set("ca-file", "");
        assertFails(() -> get("a"), "and mq.store.ca-file");
        set("ca-file", directory.resolve("password").toString());
        assertFails(() -> get("a"), "PEM file");
    }

    @Test
    void wrongCredentialsAreNamed() throws IOException {
        set("secret-key", "wrong");

        assertFails(() -> put("a", LARGE_BYTES), "credentials");
        assertFails(() -> get("a"), "credentials");
        assertFails(() -> list(""), "credentials");
    }

    @Test
    void missingBucketIsNotAnEmptyStore() throws IOException {
        set("url", "s3://missing");

        assertFails(() -> put("a", 1), "s3://missing/a");
        assertFails(() -> list(""), "create the bucket");
        assertFails(() -> get("a"), "create the bucket");
    }

    @Test
    void credentialsFileIsReadForEachRequest() throws IOException {
        Path file = directory.resolve("credentials");
        settings.keySet().removeIf(key -> key.endsWith("-key"));
        set("credentials-file", file.toString());
        assertFails(() -> list(""), "cannot be read");
        String keys = "[default]\r\naws_access_key_id = %s\r\nexport AWS_SECRET_ACCESS_KEY='%s'\n"
                .formatted(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY);

        Files.writeString(file, keys + keys);
        assertFails(() -> list(""), "only one profile");

        Files.writeString(file, keys + "aws_session_token=old-token==");
        proxy.respond(1, 400, "<Error><Code>ExpiredToken</Code></Error>");
        assertFails(() -> list(""), "credentials");
        assertThat(proxy.answeredHeaders()).contains("X-Amz-Security-Token: old-token==");

        Files.writeString(file, keys);
        assertThat(list("")).isEmpty();
    }
}
