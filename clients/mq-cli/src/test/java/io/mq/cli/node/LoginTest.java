package io.mq.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.mq.cli.WithRecordingNode;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.StopRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginTest extends WithRecordingNode {

    private static final Duration HALF_SPENT = Duration.ofMinutes(31);
    private static final Duration EXPIRED = Duration.ofMinutes(61);

    private volatile MockProvider provider;
    private volatile Predicate<String> refuses = header -> false;
    private Path file;

    @BeforeEach
    void startProvider() throws IOException {
        provider = new MockProvider();
        mq = mq.with("MQ_SERVER", "");
        file = mq.home().resolve(".config/mq/contexts.json");
        responder = request -> status == 401
                ? "{\"reason\": \"UNAUTHENTICATED\", \"detail\": \"the token has another audience\"}"
                : Json.of("provider", provider.offer())
                        .with("name", "ada")
                        .with("roles", List.of("viewer"))
                        .toString();
    }

    @Override
    protected void respond(HttpExchange exchange) throws IOException {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        status = header != null && refuses.test(header) ? 401 : 200;
        super.respond(exchange);
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    private String login(String options) {
        String printed = mq.run("login -s " + url + " " + options).failed(0);
        authorizationHeaders.clear();
        return printed;
    }

    private void ageTokens(Duration age) throws IOException {
        String obtained = "\"obtainedMillis\":" + (System.currentTimeMillis() - age.toMillis());
        Files.writeString(file, Files.readString(file).replaceAll("\"obtainedMillis\":\\d+", obtained));
    }

    @Test
    void loginCreatesAPrivateContextThatLaterCommandsUse() throws IOException {
        provider.errors.add("authorization_pending");

        assertThat(login(""))
                .contains(provider.issuer + "/confirm", "ABCD-EFGH", "as ada", "current context is '127.0.0.1'");
        mq.run("access me").ok();
        mq.run("context unset").ok();
        mq.run("access me -s " + url).ok();
        mq.with("MQ_SERVER", url).run("access me").ok();

        assertThat(authorizationHeaders).hasSize(3).containsOnly("Bearer access-1");
        assertThat(provider.posts.get(0)).contains("code_challenge_method=S256", "scope=openid");
        assertThat(provider.posts.get(2)).contains("code_verifier=");
        assertThat(mq.run("context list").ok()).contains("ada").doesNotContain("access-", "refresh-");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void tokenGoesOnlyToItsServer() {
        login("--context prod");

        mq.run("access me -s " + url + "/other").ok();
        assertThat(mq.run("access me --context prod -s " + url + "/other").failed(2))
                .contains("is only for " + url);
        mq.run("context add prod -s " + url + "/other").ok();
        mq.run("access me").ok();

        assertThat(authorizationHeaders).isEmpty();
        assertThat(file).content().doesNotContain("refresh-");
    }

    @Test
    void loginKeepsASavedPasswordAndReusesItsOwnContext() {
        mq.with("MQ_PASSWORD", "secret")
                .run("context add admin --use --user admin -s " + url)
                .ok();

        mq.run("login").ok();
        login("");
        mq.run("context add 127.0.0.1 --grpc 127.0.0.1:1").ok();

        assertThat(mq.run("context list").ok().lines()).hasSize(3);
        assertThat(mq.run("print-token").ok()).isEqualTo("access-2\n");
        assertThat(file).content().contains("\"secret\":\"secret\"");
    }

    @Test
    void commandsThatRunAtOnceShareOneRenewal() throws IOException {
        login("");
        ageTokens(HALF_SPENT);

        List<CompletableFuture<String>> commands = Stream.of(
                        "print-token", "context use 127.0.0.1", "print-token", "print-token", "print-token")
                .map(line -> CompletableFuture.supplyAsync(() -> mq.run(line).ok(), task -> new Thread(task).start()))
                .toList();

        assertThat(commands.stream().map(CompletableFuture::join)).containsOnly("access-2\n", "");
        ageTokens(EXPIRED);
        assertThat(mq.run("print-token").ok()).isEqualTo("access-3\n");
    }

    @Test
    void refusedTokenIsRenewedOnce() {
        login("");

        refuses = header -> header.endsWith("-1");
        mq.run("access me").ok();
        refuses = header -> true;
        assertThat(mq.run("access me").failed(1)).contains("run 'mq login");

        assertThat(authorizationHeaders)
                .containsExactly("Bearer access-1", "Bearer access-2", "Bearer access-2", "Bearer access-3");
    }

    @Test
    void grpcCallsGetARenewedToken() throws Exception {
        Server grpc = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata metadata) {
                        authorizationHeaders.add(
                                metadata.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)));
                        return new ServerStreamTracer() {};
                    }
                })
                .build()
                .start();
        try {
            login("--grpc 127.0.0.1:" + grpc.getPort());
            ageTokens(EXPIRED);
            Target target = ContextStore.open(shell()).get("127.0.0.1");

            assertThatThrownBy(() -> Grpc.with(
                            new RestClient(target, Duration.ofMinutes(1), new StopRequest(), warning -> {}),
                            client -> client.producer("t")))
                    .isInstanceOf(ExitException.class);

            assertThat(authorizationHeaders).containsOnly("Bearer access-2");
        } finally {
            grpc.shutdownNow();
        }
    }

    private Shell shell() {
        return new Shell(null, null, null, mq.environment(), mq.home(), "", new StopRequest());
    }

    @ParameterizedTest
    @CsvSource({"api://mq/use, true", "profile, false"})
    void renewalRepeatsTheScopesOnlyIfOneNamesAResource(String scope, boolean isRepeated) throws IOException {
        provider.scopes = List.of("openid", scope);
        login("");
        ageTokens(EXPIRED);

        mq.run("print-token").ok();

        assertThat(provider.posts)
                .last()
                .matches(post -> post.contains("refresh_token=") && post.contains("scope=openid+") == isRepeated);
    }

    @ParameterizedTest
    @CsvSource({"503, HTTP 503", "429, HTTP 429", "temporarily_unavailable, HTTP 400"})
    void providerOutageMattersOnlyOnceTheTokenHasExpired(String error, String message) throws IOException {
        login("");
        provider.errors.addAll(List.of(error, error));

        ageTokens(HALF_SPENT);
        assertThat(mq.run("print-token").ok()).isEqualTo("access-1\n");
        ageTokens(EXPIRED);
        assertThat(mq.run("print-token").failed(1)).contains(message).doesNotContain("mq login");
        assertThat(mq.run("print-token").ok()).isEqualTo("access-2\n");
    }

    @Test
    void endedSessionAsksForALogin() throws IOException {
        login("--context prod");
        ageTokens(EXPIRED);
        provider.errors.add("invalid_grant");

        assertThat(mq.run("topic list").failed(1)).contains("ended at the provider", "run 'mq login --context prod'");
        assertThat(authorizationHeaders).isEmpty();
    }

    @Test
    void loginWithoutARefreshTokenLastsUntilItsTokenExpires() throws IOException {
        provider.editor = response -> response.with("refresh_token", null);

        assertThat(login("")).contains("offline_access");
        ageTokens(HALF_SPENT);
        mq.run("print-token").ok();
        ageTokens(EXPIRED);
        assertThat(mq.run("print-token").failed(1)).contains("has expired; run 'mq login");
    }

    @Test
    void logoutRevokesAndForgetsEvenIfTheProviderFails() {
        login("");
        mq.run("logout").ok();
        assertThat(provider.posts).last().asString().contains("/revoke", "token=refresh-1", "client_id=mq");
        assertThat(mq.run("logout").failed(0)).contains("not signed in");

        mq.run("login").ok();
        provider.errors.add("503");

        assertThat(mq.run("logout").failed(1)).contains("deleted here, but stay valid");
        assertThat(file).content().contains(url).doesNotContain("access-", "refresh-");
        assertThat(mq.run("print-token").failed(1)).contains("run 'mq login'");
    }

    @ParameterizedTest
    @CsvSource({"access_denied, was denied", "expired_token, code has expired", "invalid_client, invalid_client"})
    void failedSignInSavesNothing(String error, String message) {
        provider.errors.add(error);

        assertThat(mq.run("login -s " + url).failed(1)).contains(message);
        assertThat(file).doesNotExist();
    }

    @Test
    void nameOfALocalUserIsNotBlamedOnTheJwtSettings() {
        refuses = header -> true;
        var usual = responder;
        responder = request -> status == 401
                ? Json.of("reason", "UNAUTHENTICATED")
                        .with("detail", "'admin' is a local user")
                        .with("metadata", Json.of("local_user", "admin"))
                        .toString()
                : usual.apply(request);

        assertThat(mq.run("login -s " + url).failed(1))
                .contains("'admin' is a local user")
                .doesNotContain("mq.access.jwt");
    }

    @Test
    void tokenThatTheNodeRefusesIsExplainedAndNotSaved() {
        refuses = header -> true;

        assertThat(mq.run("login -s " + url).failed(1)).contains("another audience", "client 'mq'", "mq.access.jwt");
        assertThat(file).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "issuer, https://127.0.0.1:1, names the issuer",
        "device_authorization_endpoint, , does not offer the device flow",
        "token_endpoint, ftp://127.0.0.1:1/, must use https",
        "verification_uri, javascript:go(), must use https",
        "user_code, , no valid device code",
        "access_token, two words, code has expired"
    })
    void invalidResponseIsRefused(String member, String value, String message) {
        provider.editor = response -> response.with(member, value).with("expires_in", 1);

        assertThat(mq.run("login -s " + url).failed(1)).contains(message).doesNotContain("two words");
    }

    @Test
    void plainTextIsOnlyForLoopback() {
        assertThatThrownBy(() -> ProviderClient.requirePrivate(URI.create("http://sso.example.com/")))
                .hasMessageContaining("must use https");
    }

    @Test
    void providerTextCannotControlTheTerminal() {
        provider.editor = response -> response.with("user_code", "A\u001b[2J\nB" + "c".repeat(5000));

        assertThat(login("")).contains("A\\u001b[2J\\nB").hasSizeLessThan(1000);
    }

    @Test
    void pollingSlowsDownAndEndsWhenTheCodeExpires() {
        provider.editor = response -> response.with("interval", 2).with("expires_in", 40);
        provider.errors.addAll(
                List.of("authorization_pending", "slow_down", "503", "authorization_pending", "slow_down"));
        DeviceFlow flow = DeviceFlow.discover(new ProviderClient(Optional.empty(), Optional.empty()), provider.offer());
        List<Long> seconds = new ArrayList<>();

        assertThatThrownBy(() -> flow.run(text -> {}, pause -> seconds.add(pause.toSeconds())))
                .hasMessageContaining("code has expired");
        assertThat(seconds).containsExactly(2L, 2L, 7L, 12L, 12L);
    }

    @Test
    void privateCaOfTheProviderIsRemembered() throws Exception {
        TestCertificate certificate = TestCertificate.create(mq.home());
        provider.close();
        provider = MockProvider.withTls(certificate.server());

        assertThat(mq.run("login -s " + url).failed(1)).contains("is not trusted", "--provider-ca");
        login("--provider-ca " + certificate.pem());
        ageTokens(EXPIRED);
        assertThat(mq.run("print-token").ok()).isEqualTo("access-2\n");
        mq.run("logout").ok();
        mq.run("login").ok();
        DeviceFlow.discover(new ProviderClient(Optional.empty(), Optional.of(certificate.pem())), provider.offer());
    }

    @Test
    void nodeWithoutAProviderNamesTheAlternative() {
        responder = request -> "{}";

        assertThat(mq.run("login -s " + url).failed(1)).contains("no single sign-on provider", "mq context add");
    }
}
