package io.mq.system.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.mq.core.tls.OpenSsl;
import io.mq.testkit.process.AtExit;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.Ports;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs Keycloak on loopback, with TLS from a private CA, and sets it up as the manual says. The system property
 * {@code mq.system.keycloak} names the unpacked distribution. {@code .ci/nightly sso} provides it, and runs
 * {@code KeycloakCampaign} in a network namespace.
 */
public final class Keycloak implements AutoCloseable {

    /** The password of every user. */
    public static final String PASSWORD = "of-no-worth";

    /** The lifetime of access tokens, which is short so that tests see renewals. */
    public static final Duration TOKEN_LIFETIME = Duration.ofSeconds(20);

    static final String GUIDE = "sign-in-with-a-provider.md";

    private static final String MANUAL_CONSOLE = "https://mq.example.com:8080/";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private final Process process;
    private final AtExit atExit;
    private final String url;
    private final Path authority;
    private final HttpClient http;

    private Keycloak(Process process, String url, Path authority) {
        this.process = process;
        this.atExit = AtExit.run("stop-keycloak", this::kill);
        this.url = url;
        this.authority = authority;
        this.http = new Login(Optional.of(authority), Optional.empty(), Optional.empty()).http();
    }

    /** Starts a copy of the distribution in the directory, with the realm {@code it} and the client {@code mq}. */
    public static Keycloak start(Path directory) throws Exception {
        String distribution = System.getProperty("mq.system.keycloak");
        assertThat(distribution).as("mq.system.keycloak; run .ci/nightly sso").isNotNull();
        OpenSsl files = OpenSsl.in(directory);
        files.authority("company");
        files.certificate("sso", "company", "rsa:2048", "subjectAltName=DNS:localhost");
        Programs.run(List.of("cp", "-R", distribution, files.file("home").toString()));

        // The name makes it another site than the nodes, which are at 127.0.0.1.
        int port = Ports.free();
        String url = "https://localhost:" + port;
        Path log = files.file("keycloak.log");
        ProcessBuilder command = new ProcessBuilder(
                        files.file("home/bin/kc.sh").toString(),
                        "start-dev",
                        "--http-host=127.0.0.1",
                        "--http-port=" + Ports.free(),
                        "--https-port=" + port,
                        "--hostname=" + url,
                        "--https-certificate-file=" + files.file("sso.pem"),
                        "--https-certificate-key-file=" + files.file("sso.key"),
                        "--bootstrap-admin-username=root",
                        "--bootstrap-admin-password=" + PASSWORD)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        command.environment().keySet().retainAll(List.of("PATH"));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        Keycloak keycloak = new Keycloak(command.start(), url, files.file("company.pem"));
        try {
            keycloak.awaitStart(log);
            keycloak.admin(
                    "POST",
                    "",
                    Map.of(
                            "realm",
                            "it",
                            "enabled",
                            true,
                            "accessTokenLifespan",
                            TOKEN_LIFETIME.toSeconds(),
                            "oauth2DevicePollingInterval",
                            1,
                            "revokeRefreshToken",
                            true));
            keycloak.admin("POST", "/it/clients", JsonParser.parseString(keycloak.inManual(GUIDE, "publicClient")));
            return keycloak;
        } catch (Exception | AssertionError e) {
            keycloak.close();
            throw e;
        }
    }

    private void awaitStart(Path log) throws IOException {
        await().atMost(START_TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !process.isAlive() || signInAsRoot().statusCode() == 200);
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    /** Returns the guide's code block that contains the text, with this provider's address and CA. */
    String inManual(String guide, String text) throws IOException {
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/how-to", guide)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow()
                .replace("https://sso.example.com", url)
                .replace("/etc/mq/company-ca.pem", authority.toString());
    }

    public String issuer() {
        return url + "/realms/it";
    }

    /** Returns the PEM file of the private CA. */
    public Path authority() {
        return authority;
    }

    /** Returns the manual's settings for a node. They map {@code mq-admins} to admin and {@code shop-dev} to viewer. */
    public Map<String, String> settings() throws IOException {
        return inManual(GUIDE, "mq.access.jwt.issuer")
                .lines()
                .map(line -> line.split(" = ", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Registers the address of a node's console, which ends with a slash. */
    public void allowConsole(String address) throws Exception {
        admin(
                "PUT",
                "/it/clients/" + idOf("clients?clientId=mq"),
                JsonParser.parseString(inManual(GUIDE, "publicClient").replace(MANUAL_CONSOLE, address)));
    }

    /** Adds a user with {@link #PASSWORD}, and creates the realm roles that do not exist. */
    public void addUser(String name, String... roles) throws Exception {
        admin(
                "POST",
                "/it/users",
                Map.of(
                        "username",
                        name,
                        "enabled",
                        true,
                        "firstName",
                        name,
                        "lastName",
                        name,
                        "email",
                        name + "@example.com",
                        "credentials",
                        List.of(Map.of("type", "password", "value", PASSWORD))));
        for (String role : roles) {
            if (!admin("GET", "/it/roles", null).toString().contains("\"name\":\"" + role + "\"")) {
                admin("POST", "/it/roles", Map.of("name", role));
            }
            admin("POST", user(name) + "/role-mappings/realm", List.of(admin("GET", "/it/roles/" + role, null)));
        }
    }

    public void disable(String name) throws Exception {
        admin("PUT", user(name), Map.of("enabled", false));
    }

    public int sessionsOf(String name) throws Exception {
        return admin("GET", user(name) + "/sessions", null).getAsJsonArray().size();
    }

    private String user(String name) throws Exception {
        return "/it/users/" + idOf("users?exact=true&username=" + name);
    }

    private String idOf(String search) throws Exception {
        JsonElement first = admin("GET", "/it/" + search, null).getAsJsonArray().get(0);
        return first.getAsJsonObject().get("id").getAsString();
    }

    /** Calls the Admin REST API below {@code /admin/realms}. */
    public JsonElement admin(String method, String path, Object body) throws IOException, InterruptedException {
        String token = JsonParser.parseString(signInAsRoot().body())
                .getAsJsonObject()
                .get("access_token")
                .getAsString();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/admin/realms" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(new Gson().toJson(body)))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return JsonParser.parseString(response.body());
    }

    private HttpResponse<String> signInAsRoot() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/realms/master/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(
                        "grant_type=password&client_id=admin-cli&username=root&password=" + PASSWORD))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }

    private void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
        atExit.close();
    }
}
