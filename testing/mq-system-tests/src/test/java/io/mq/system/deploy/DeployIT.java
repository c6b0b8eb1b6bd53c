package io.mq.system.deploy;

import static io.mq.system.deploy.LaunchedNode.export;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import io.mq.system.adapter.AdapterContract;
import io.mq.system.arquillian.TestEar;
import io.mq.testkit.process.ServerOptions;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs applications and the resource adapter beside a broker that requires sign-in through an added identity store. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeployIT {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static LaunchedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        File gson = new File(
                Gson.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        WebArchive shop = ShrinkWrap.create(WebArchive.class, "shop.war")
                .addClass(Shop.class)
                .addAsLibrary(gson)
                .addAsWebInfResource(
                        new StringAsset("<payara-web-app><class-loader delegate='false'/></payara-web-app>"),
                        "payara-web.xml");
        WebArchive pages = ShrinkWrap.create(WebArchive.class, "pages 1.0.war")
                .addAsWebInfResource(
                        new StringAsset("<payara-web-app><context-root>/site/pages</context-root></payara-web-app>"),
                        "payara-web.xml")
                .addAsWebInfResource(new StringAsset("""
                        <web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0">
                          <servlet><servlet-name>path</servlet-name><jsp-file>/path.jsp</jsp-file></servlet>
                          <servlet-mapping><servlet-name>path</servlet-name><url-pattern>/path/*</url-pattern></servlet-mapping>
                          <security-constraint>
                            <web-resource-collection>
                              <web-resource-name>staff</web-resource-name><url-pattern>/path/staff/*</url-pattern>
                            </web-resource-collection>
                            <auth-constraint><role-name>staff</role-name></auth-constraint>
                          </security-constraint>
                          <login-config><auth-method>BASIC</auth-method></login-config>
                          <security-role><role-name>staff</role-name></security-role>
                        </web-app>"""), "web.xml")
                .addAsWebResource(
                        new StringAsset(
                                "<%@ page contentType='text/plain;charset=UTF-8' %>${pageContext.request.pathInfo}"),
                        "path.jsp");
        Path commands = Files.writeString(directory.resolve("commands.txt"), """
                create-resource-adapter-config --property userName=office:password=secret mq-ra
                create-connector-connection-pool --raname mq-ra --connectiondefinition jakarta.jms.ConnectionFactory mq
                create-connector-resource --poolname mq jms/mq
                ping-connection-pool mq
                """);
        node = LaunchedNode.launch(
                ServerOptions.in(directory)
                        .with("mq.access.sign-in", "required")
                        .with("mq.shutdown-timeout", "2m"),
                "--deploy=" + export(shop, directory),
                "--deploy=" + export(pages, directory),
                "--deploy=" + AdapterContract.RAR,
                "--deploy=" + export(AdapterContract.application(), directory),
                "--commands=" + commands,
                "--library=" + export(TestEar.companyUsers(), directory));
        assertThat(node.awaitOutcome()).contains(" is ready after ");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void bannerListsTheApplications() throws IOException {
        assertThat(node.output()).contains(node.url() + "/shop (shop.war)", node.url() + "/site/pages (pages 1.0.war)");
    }

    @Test
    void implicitBeansAndBeanValidationWork() throws Exception {
        assertThat(send(to("/shop/rest/greetings/Ann")).body()).isEqualTo("Hello, Ann");
        assertThat(send(to("/shop/rest/greetings/Annabel")).statusCode()).isEqualTo(400);
    }

    @Test
    void resourceAdapterConnectsApplicationsToTheNode() {
        AdapterContract.verify(node.url());

        assertThat(node.log().resolveSibling("data/application-transactions"))
                .isDirectoryRecursivelyContaining("glob:**/tx/*");
    }

    @Test
    void jspReceivesPathsAsUtf8() throws Exception {
        assertThat(send(to("/site/pages/path/K%C3%B6ln")).body()).isEqualTo("/Köln");
    }

    @Test
    void securityConstraintsAreEnforced() throws Exception {
        assertThat(send(to("/site/pages/path/staff/wages")).statusCode()).isEqualTo(401);
    }

    @Test
    void traceIsRefused() throws Exception {
        assertThat(send(to("/site/pages/").method("TRACE", BodyPublishers.noBody()))
                        .statusCode())
                .isEqualTo(405);
    }

    @Test
    void uploadsAreNotSubjectToMqsLimitsOrSignIn() throws Exception {
        assertThat(send(to("/shop/rest/size").POST(BodyPublishers.ofByteArray(new byte[40_000_000])))
                        .body())
                .isEqualTo("40000000");
    }

    @Test
    void ejbTimersFire() {
        await().atMost(Duration.ofMinutes(1)).until(() -> node.output().contains("The timer has fired"));
    }

    @Test
    void webSocketsWork() {
        CompletableFuture<String> echo = new CompletableFuture<>();
        WebSocket socket = HTTP.newWebSocketBuilder()
                .buildAsync(URI.create(node.url().replace("http", "ws") + "/shop/echo"), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket source, CharSequence text, boolean isLast) {
                        echo.complete(text.toString());
                        return null;
                    }
                })
                .join();

        socket.sendText("hello", true).join();

        assertThat(echo).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("hello");
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
    }

    @Test
    void applicationCanPreferItsOwnLibrariesToTheLaunchers() throws Exception {
        assertThat(send(to("/shop/rest/gson")).body()).contains("WEB-INF/lib");
    }

    @Test
    void healthMetricsAndOpenApiAreServed() throws Exception {
        assertThat(send(to("/health")).statusCode()).isEqualTo(200);
        assertThat(getAs("carol:right", "/metrics").body()).contains("mq_ready 1.0");
        assertThat(getAs("carol:right", "/server-metrics").body()).contains("mp_scope");
        assertThat(getAs("carol:right", "/openapi").body()).contains("/api/v1/topics");
        assertThat(getAs("carol:right", "/server-openapi").body()).contains("greetings/{name}");
    }

    @Test
    void mqUsesTheLibrarysIdentityStoreButNotTheApplications() throws Exception {
        assertThat(getAs("carol:right", "/api/v1/access/me").body()).contains("carol", "viewer");
        assertThat(getAs("customer:any", "/api/v1/access/me").statusCode()).isEqualTo(401);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void brokerServesTheApplicationFromItsStartToItsStop() throws Exception {
        node.process().destroy();

        assertThat(node.process().waitFor()).as(node.output()).isZero();
        assertThat(node.output())
                .doesNotContain("TldScanner")
                .containsSubsequence(
                        "The shop opens, and mq answers 200",
                        " is ready after ",
                        "The shop closes, and mq answers 200",
                        "mq has stopped");
    }

    private static HttpResponse<String> getAs(String userAndPassword, String path) throws Exception {
        String encoded = Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
        return send(to(path).header("Authorization", "Basic " + encoded));
    }

    private static HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create(node.url() + path)).timeout(Duration.ofMinutes(1));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }
}
