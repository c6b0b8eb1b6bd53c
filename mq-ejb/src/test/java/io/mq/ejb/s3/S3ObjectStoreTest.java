package io.mq.ejb.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.core.config.Configuration;
import io.mq.core.file.NioDisk;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.StoreConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SystemSetting;

/** Checks the store's requests against a mock on loopback, which plays S3, STS and the container agent. */
@Isolated
class S3ObjectStoreTest {

    private record Request(String uri, Headers headers, String body) {}

    private record Response(int status, String body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<Response> responses = new ConcurrentLinkedQueue<>();
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> oldProperties = new HashMap<>();
    private HttpServer server;
    private String url;
    private ObjectStore store;

    @TempDir
    private Path directory;

    @BeforeEach
    void startMock() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        // Every address that the SDK knows leads to the mock, whatever the environment says.
        set(SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT, url);
        set(SdkSystemSetting.AWS_CONTAINER_SERVICE_ENDPOINT, url);
        set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI, url + "/agent");
        set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, "/agent");
        set(SdkSystemSetting.AWS_CONTAINER_AUTHORIZATION_TOKEN, "agent-token");
        set(ProfileFileSystemSetting.AWS_CONFIG_FILE, directory.resolve("none").toString());
        set(
                ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE,
                directory.resolve("none").toString());
        set(SdkSystemSetting.AWS_ROLE_ARN, "the-role");
        set(
                SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE,
                Files.writeString(directory.resolve("token"), "first-jwt\n").toString());
        settings.put("mq.store.sts-endpoint", url);
        open(Map.of("url", "s3://bucket/p", "endpoint", url, "access-key", "own-id", "secret-key", "own-secret"));
    }

    @AfterEach
    void stopMock() throws IOException {
        store.close();
        server.stop(0);
        oldProperties.forEach((name, value) -> System.getProperties().compute(name, (key, current) -> value));
    }

    private void set(SystemSetting setting, String value) {
        oldProperties.put(setting.property(), System.setProperty(setting.property(), value));
    }

    private void open(Map<String, String> changes) throws IOException {
        if (store != null) {
            store.close();
        }
        changes.forEach((name, value) -> settings.put("mq.store." + name, value));
        store = StoreConfig.from(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))))
                .open(new NioDisk())
                .orElseThrow();
    }

    private void useRole(String source) throws IOException {
        open(Map.of("credentials-source", source, "access-key", "", "secret-key", ""));
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(new Request(exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body));
            Response response = Objects.requireNonNullElse(responses.poll(), new Response(200, "<Result/>"));
            // Status 0 closes the connection without a response.
            if (response.status > 0) {
                exchange.sendResponseHeaders(response.status, response.body.length());
                exchange.getResponseBody().write(response.body.getBytes(UTF_8));
            }
        }
    }

    private void refuse(int times, int status, String code) {
        responses.addAll(Collections.nCopies(times, new Response(status, "<Error><Code>" + code + "</Code></Error>")));
    }

    private void answerListing(String key) {
        responses.add(new Response(
                200,
                "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>%s</Key></Contents></ListBucketResult>"
                        .formatted(key)));
    }

    private void put() throws IOException {
        store.put("a", 3, () -> new ByteArrayInputStream("abc".getBytes(UTF_8)));
    }

    private List<String> header(String name) {
        return requests.stream().map(request -> request.headers.getFirst(name)).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 409, OperationAborted", "3, 503, ServiceUnavailable", "1, 400, BadDigest", "3, 0, Disconnect"})
    void uploadIsRepeatedWithItsDigestAfterTransientErrors(int times, int status, String code) throws IOException {
        put();
        refuse(times, status, code);

        put();

        assertThat(header("Content-MD5")).hasSize(times + 2).containsOnly("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(requests).allMatch(request -> request.body.contains("abc"));
    }

    @Test
    void digestPassDoesNotCountAsSent() throws IOException {
        List<InputStream> sent = new ArrayList<>();
        ObjectStore.Content content = () -> new ByteArrayInputStream(new byte[1]);

        store.put("a", 1, content.sentThrough(in -> {
            sent.add(in);
            return in;
        }));

        assertThat(sent).hasSize(1);
    }

    @Test
    void copyThatFailsWithStatus200IsRepeated() throws IOException {
        refuse(3, 200, "InternalError");

        store.copy("a", "b");

        assertThat(requests).hasSize(4);
    }

    @Test
    void retriesEndAtTheTimeLimit() throws IOException {
        open(Map.of("timeout", "200ms"));
        refuse(20, 409, "OperationAborted");

        assertThatThrownBy(this::put).isExactlyInstanceOf(ObjectStoreException.class);
    }

    @ParameterizedTest
    @CsvSource({"default,,", "sse-s3, AES256,", "sse-kms, aws:kms,", "sse-kms, aws:kms, alias/mq"})
    void onlyWritesAskForEncryption(String setting, String algorithm, String key) throws IOException {
        open(Map.of("server-side-encryption", setting, "kms-key-id", Objects.toString(key, "")));

        put();
        store.copy("a", "b");
        store.get("a").close();

        assertThat(header("x-amz-server-side-encryption")).containsExactly(algorithm, algorithm, null);
        assertThat(header("x-amz-server-side-encryption-aws-kms-key-id")).containsExactly(key, key, null);
    }

    @Test
    void status403MeansMissingOnlyIfAListingLacksTheKey() {
        for (ThrowingCallable call : List.<ThrowingCallable>of(() -> store.get("a"), () -> store.copy("a", "b"))) {
            refuse(1, 403, "AccessDenied");
            answerListing("p/a2");
            assertThatThrownBy(call).isInstanceOf(NoSuchObjectException.class);

            refuse(1, 403, "AccessDenied");
            answerListing("p/a");
            assertThatThrownBy(call).isExactlyInstanceOf(ObjectStoreException.class);

            refuse(2, 403, "AccessDenied");
            assertThatThrownBy(call).isExactlyInstanceOf(ObjectStoreException.class);
        }
        assertThat(requests).hasSize(12);
    }

    private void issueKeys(String id, Duration lifetime) {
        responses.add(new Response(200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%1$s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
                <SessionToken>%1$s-session</SessionToken><Expiration>%2$s</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(id, Instant.now().plus(lifetime))));
    }

    @Test
    void webIdentityIsRenewedWithTheRotatedTokenAndThenCached() throws IOException {
        useRole("web-identity");
        // The SDK renews keys five minutes before they expire.
        issueKeys("old", Duration.ofSeconds(30));
        put();
        Files.writeString(directory.resolve("token"), "\uFEFFsecond-jwt\r\n");
        issueKeys("new", Duration.ofHours(1));

        put();
        put();

        assertThat(header("x-amz-security-token"))
                .containsExactly(null, "old-session", null, "new-session", "new-session");
        assertThat(requests)
                .filteredOn(request -> request.body.contains("AssumeRoleWithWebIdentity"))
                .satisfiesExactly(
                        first -> assertThat(first.body).contains("RoleArn=the-role", "WebIdentityToken=first-jwt"),
                        second -> assertThat(second.body).contains("WebIdentityToken=second-jwt"));
    }

    @Test
    void containerAgentSuppliesTheKeys() throws IOException {
        useRole("container");
        responses.add(new Response(200, """
                {"AccessKeyId": "task-id", "SecretAccessKey": "secret", "Token": "session", "Expiration": "%s"}
                """.formatted(Instant.now().plusSeconds(3600))));

        put();
        put();

        assertThat(requests).extracting(Request::uri).containsExactly("/agent", "/bucket/p/a", "/bucket/p/a");
        assertThat(header("Authorization").get(0)).isEqualTo("agent-token");
        assertThat(header("Authorization").get(1)).contains("task-id");
    }

    @ParameterizedTest
    @CsvSource({"web-identity, AWS_ROLE_ARN", "container, AWS_CONTAINER_"})
    void refusedRoleIsReportedAndNoOtherSourceIsTried(String source, String advice) throws IOException {
        useRole(source);
        responses.add(new Response(
                403,
                "<ErrorResponse><Error><Code>AccessDenied</Code><Message>first-jwt</Message></Error></ErrorResponse>"));

        assertThatThrownBy(() -> store.get("a"))
                .isExactlyInstanceOf(ObjectStoreException.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("first-jwt");
        assertThat(requests).hasSize(1);
    }
}
