package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.ENTER;
import static org.openqa.selenium.Keys.ESCAPE;

import java.io.IOException;

/** Checks what all buttons and forms have in common. {@link ConsoleIT} provides the node and the browser. */
record FormConsoleChecks(Browser browser, Api api) {

    void repeatDoesNotUndoAToggle() {
        browser.open("topics/orders/tail").click("Pause", 1).click("Resume", 2);
        assertThat(browser.controls()).contains("Resume");

        assertThat(browser.repeatEnter().controls()).contains("Resume");
        browser.click("Resume", 1).sees("Live");
    }

    void failuresAreSeen() throws IOException {
        browser.use(ScreenProfile.NARROW_DARK).open("topics/orders/settings").press("Edit settings");
        browser.fill("Retention", "soon").keys(ENTER).sees("soon").check("failure-in-long-form");

        browser.offline(() -> browser.keys(ENTER, ESCAPE).seesNo("Cancel").press("Publish"));
        browser.sees("An action has failed", "Edit settings: ", "soon").check("failure-after-close");
        browser.press("Close").seesNo("An action has failed").press("Cancel");
    }
}
