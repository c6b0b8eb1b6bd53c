package io.mq.system.console;

import static io.mq.system.console.Browser.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.ENTER;

import com.google.common.io.Closer;
import io.mq.system.sso.Keycloak;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs in to the console at a real Keycloak, which accepts each refresh token only once. */
class KeycloakConsoleCampaign {

    private static final Closer PARTS = Closer.create();

    @TempDir
    private static Path directory;

    private static Keycloak keycloak;
    private static Api api;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        keycloak = Keycloak.start(directory.resolve("keycloak"));
        PARTS.register(keycloak::close);
        ServerOptions options = ServerOptions.in(Files.createDirectory(directory.resolve("node")))
                .with(keycloak.settings());
        Login admin = SecuredDirectory.secure(options);
        ServerProcess server = PARTS.register(ServerProcess.start(options));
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
        browser.open(page)
                .press("Sign in at " + keycloak.issuer().split("/")[2])
                .sees("Sign in to your account");
        browser.run("document.getElementById('username').value = arguments[0]", user);
        browser.run("document.getElementById('password').focus()");
        return browser.keys(Keycloak.PASSWORD, ENTER).sees("Sign out");
    }

    @Test
    void mappedRoleGrantsAndTheDeepLinkIsKept() throws Exception {
        keycloak.addUser("ada", "mq-admins");

        signIn("ada", "topics/orders/settings").sees("ada", "Retention forever (default)", "Delete topic");

        assertThat((String) browser.run("return location.search + location.hash + document.cookie"))
                .isEqualTo("#/topics/orders/settings");
        assertThat(api.get("access/tokens").toString()).doesNotContain("ada");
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
}
