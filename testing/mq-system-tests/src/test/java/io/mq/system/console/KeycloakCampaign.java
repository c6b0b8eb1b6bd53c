package io.mq.system.console;

import static io.mq.system.console.Browser.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.ENTER;

import com.google.common.io.Closer;
import io.mq.system.cli.CliJar;
import io.mq.system.sso.Keycloak;
import io.mq.system.sso.Program;
import io.mq.system.sso.ServiceAccount;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs people and programs in at a real Keycloak, which accepts each refresh token only once. */
class KeycloakCampaign {

    private static final Closer PARTS = Closer.create();

    @TempDir
    private static Path directory;

    private static Keycloak keycloak;
    private static ServerOptions options;
    private static ServerProcess server;
    private static Path nodeAuthority;
    private static Api api;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        keycloak = Keycloak.start(directory.resolve("keycloak"));
        PARTS.register(keycloak::close);
        options = ServerOptions.in(Files.createDirectory(directory.resolve("node")))
                .withKafka()
                .with(keycloak.settings());
        Login admin = SecuredDirectory.secure(options);
        nodeAuthority = admin.authorities().orElseThrow();
        server = PARTS.register(ServerProcess.start(options));
        keycloak.allowConsole(server.httpUrl() + "/");
        api = new Api(server.httpUrl(), admin);
        api.createTopic("orders");
        browser = new Browser(server.httpUrl());
        PARTS.register(browser::close);
    }

    @AfterAll
    static void stop() throws IOException {
        PARTS.close();
    }

    @BeforeEach
    void forgetTheLastUser() {
        browser.open("").run("localStorage.clear()");
        browser.clearCookies().reload();
    }

    private static Browser signIn(String user, String page) {
        browser.open(page).press("Sign in at " + keycloak.issuer().split("/")[2]);
        return enterPassword(user).sees("Sign out");
    }

    private static Browser enterPassword(String user) {
        browser.sees("Sign in to your account");
        browser.run("document.getElementById('username').value = arguments[0]", user);
        browser.run("document.getElementById('password').focus()");
        return browser.keys(Keycloak.PASSWORD, ENTER);
    }

    /** Starts the command line with the user's own contexts. */
    private static Program mq(String user, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec " + CliJar.command(), "mq"));
        command.addAll(List.of(arguments.split(" ")));
        return Program.start(
                directory, Map.of("XDG_CONFIG_HOME", directory.resolve(user).toString()), command);
    }

    /** Runs {@code mq login}, and answers Keycloak's question with the button. Returns the command's output. */
    private static String login(String user, String button, int status) throws IOException {
        try (Program login = mq(
                user,
                "login --server %s --ca %s --provider-ca %s"
                        .formatted(server.httpUrl(), nodeAuthority, keycloak.authority()))) {
            browser.visit(login.awaitOutput("confirm the code").replaceFirst("(?s).*open (\\S+).*", "$1"));
            enterPassword(user).sees("Grant Access to mq").run("document.getElementById(arguments[0]).click()", button);
            return login.awaitExit(status);
        }
    }

    private static String login(String user) throws IOException {
        return login(user, "kc-login", 0);
    }

    @Test
    void mappedRoleGrantsAndTheDeepLinkIsKept() throws Exception {
        keycloak.addUser("ada", "mq-admins");

        signIn("ada", "topics/orders/settings").sees("ada", "Retention forever (default)", "Delete topic");

        assertThat((String) browser.run("return location.search + location.hash + document.cookie"))
                .isEqualTo("#/topics/orders/settings");
        assertThat(api.get("access/tokens").toString()).doesNotContain("ada");
        Object idToken =
                browser.run("return JSON.parse(localStorage.getItem(`mq.provider:${location.origin}/`)).idToken");
        assertThat(api.send("GET", "/api/v1/access/me", "", "Authorization", "Bearer " + idToken)
                        .body())
                .contains("is an ID token");
    }

    @Test
    void realmRoleNamedAdminGrantsNothing() throws Exception {
        keycloak.addUser("bob", "admin");

        signIn("bob", "").sees("may not do anything yet", "Your provider's roles (admin,");

        assertThat(browser.controls()).doesNotContain("Topics", "Cluster");
    }

    @Test
    void tabsShareRenewalsUntilTheAccountIsDisabled() throws Exception {
        keycloak.addUser("cleo", "shop-dev");
        signIn("cleo", "topics").sees("orders");

        browser.inNewTab(
                () -> {
                    browser.open("topics").sees("cleo", "orders");
                    // Both tabs ask all the time, whether they are visible or not.
                    browser.run(ProviderConsoleChecks.KEEP_ASKING);
                },
                () -> {
                    browser.run(ProviderConsoleChecks.KEEP_ASKING);
                    Set<String> tokens = new HashSet<>();
                    eventually(() -> {
                        tokens.add(ProviderConsoleChecks.accessToken(browser));
                        assertThat(tokens).hasSizeGreaterThan(3).doesNotContainNull();
                    });
                    browser.sees("cleo", "orders");
                });
        keycloak.disable("cleo");

        browser.sees("Sign in to mq", "User disabled");
    }

    @Test
    void signOutEndsTheSessionAtTheProvider() throws Exception {
        keycloak.addUser("dee", "shop-dev");
        signIn("dee", "");
        assertThat(keycloak.sessionsOf("dee")).isOne();

        browser.press("Sign out").sees("Sign in to mq");

        assertThat(keycloak.sessionsOf("dee")).isZero();
        signIn("dee", "").sees("dee");
    }

    @Test
    void commandsShareRenewalsUntilTheLogout() throws Exception {
        keycloak.addUser("eve", "shop-dev");
        assertThat(login("eve")).contains("as eve, with the roles viewer");

        Set<String> tokens = new HashSet<>();
        eventually(() -> {
            try (Program first = mq("eve", "print-token");
                    Program second = mq("eve", "topic list")) {
                tokens.add(first.awaitExit(0));
                assertThat(second.awaitExit(0)).contains("orders");
            }
            assertThat(tokens).hasSizeGreaterThan(2);
        });
        assertThat(mq("eve", "topic delete orders --yes").awaitExit(1)).contains("'eve' may not");
        assertThat(keycloak.sessionsOf("eve")).isOne();

        assertThat(mq("eve", "logout").awaitExit(0)).contains("Signed out");
        assertThat(keycloak.sessionsOf("eve")).isZero();
        assertThat(mq("eve", "topic list").awaitExit(1)).doesNotContain("orders");
    }

    @Test
    void loginExplainsUnmappedRolesAndEndsWithTheAccount() throws Exception {
        keycloak.addUser("fay", "admin");
        assertThat(login("fay")).contains("with no roles", "mq.access.jwt.roles");
        assertThat(mq("fay", "user list").awaitExit(1)).contains("mq.access.jwt.roles");

        keycloak.disable("fay");

        eventually(() -> assertThat(mq("fay", "user list").awaitExit(1)).contains("mq login"));
    }

    @Test
    void loginThatTheUserDeclinesFails() throws Exception {
        keycloak.addUser("gus", "shop-dev");

        assertThat(login("gus", "kc-cancel", 1)).contains("the sign-in was denied");
    }

    @Test
    void workersAndAKafkaProducerOutlastTheirFirstTokenSilently() throws Exception {
        ServiceAccount billing = new ServiceAccount(keycloak, nodeAuthority);
        api.createTopic("jobs");
        api.call(
                "POST", "access/users", Map.of("name", ServiceAccount.USER, "roles", List.of("publisher", "consumer")));

        try (Program python = billing.pythonWorker(server.grpcAddress());
                Program node = billing.nodeWorker(server.grpcAddress());
                KafkaProducer<String, String> producer = billing.kafkaProducer(options.kafkaAddress())) {
            StringBuilder sent = new StringBuilder();
            // The node accepts a token for 30 s after its expiry, to allow for clock skew.
            for (int job = 1; job <= Keycloak.TOKEN_LIFETIME.toSeconds() + 40; job++) {
                producer.send(new ProducerRecord<>("jobs", "\"job " + job + "\""))
                        .get();
                sent.append("job ").append(job).append('\n');
                for (Program worker : List.of(python, node)) {
                    // Before its first job, a worker may report that a cold node was slow to accept it.
                    assertThat(worker.awaitOutput("job " + job + "\n")).endsWith(sent.toString());
                }
                Thread.sleep(1000);
            }
        }
    }
}
