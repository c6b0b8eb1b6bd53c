package io.mq.system.console;

import static io.mq.system.console.Browser.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** Checks signing in at a provider. Begins and ends on the sign-in page. */
final class ProviderConsoleChecks {

    /** A script that makes a tab send requests more often than its pages do, but one at a time, so that none pile up. */
    static final String KEEP_ASKING = """
            return import('./console/api/client.js').then(({ api }) => {
              const ask = () => api.get('access/me').catch(() => {}).then(() => setTimeout(ask, 200));
              ask();
            })""";

    private static final String MARKUP = "<img src=x>";

    private ProviderConsoleChecks() {}

    static String accessToken(Browser browser) {
        return (String)
                browser.run("return JSON.parse(localStorage.getItem(`mq.provider:${location.origin}/`))?.accessToken");
    }

    static void run(Browser browser, String url, MockSignInProvider provider) throws IOException {
        String signIn = "Sign in at " + provider.host();

        browser.visit(url + "/?state=foreign&code=c").sees("This sign-in was not begun in this tab");
        assertThat(provider.requests).doesNotContain("/token");

        provider.refusal = MARKUP;
        browser.press(signIn).sees("The identity provider refused: " + MARKUP).check("sign-in-refused");

        provider.refusal = "";
        provider.role = "admin";
        browser.press(signIn).sees("zoe", "Your provider's roles (admin) grant nothing");
        browser.press("Sign out").sees("Sign in to mq");
        assertThat(provider.requests).contains("/sign-out");

        provider.role = "shop-dev";
        browser.open("topics/orders/settings").press(signIn).sees("zoe", "Retention forever (default)");
        assertThat(browser.run("return location.search + document.cookie")).isEqualTo("");

        String first = accessToken(browser);
        browser.run(KEEP_ASKING);
        eventually(() -> assertThat(accessToken(browser)).isNotNull().isNotEqualTo(first));

        provider.refusal = "User disabled";
        browser.sees("Sign in to mq", "User disabled");
        assertThat(accessToken(browser)).isNull();
    }
}
