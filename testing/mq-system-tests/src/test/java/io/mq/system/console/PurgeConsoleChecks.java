package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.openqa.selenium.Keys;

/** The console tests of purges and trims, which {@link ConsoleIT} runs on its node. */
final class PurgeConsoleChecks {

    private static final String NAME = "purged";

    private PurgeConsoleChecks() {}

    static void trimAndPurge(Browser browser, Api api) throws IOException {
        api.createTopic(NAME);
        api.publish(NAME, "one", "two", "three");
        api.receive(NAME, NAME);

        browser.use(ScreenProfile.WIDE_DARK).open("topics/" + NAME).press("Purge");
        browser.focus("Delete").keys(Keys.END).fill("First offset to keep", "1").press("Dry run");
        browser.sees("Deletes 1 message", "loses 1 unsettled job").check("trim-topic");
        confirm(browser, "Removed 1 message");
        browser.sees("2 messages found");

        browser.use(ScreenProfile.NARROW_LIGHT)
                .open("groups/" + NAME)
                .press("Purge")
                .press("Dry run");
        browser.sees("2 unsettled jobs").check("purge-group");
        api.publish(NAME, "after the group's dry run");
        confirm(browser, "Removed 2 messages");

        browser.open("topics/" + NAME)
                .sees("Messages 3")
                .press("Purge")
                .press("Dry run")
                .sees("Deletes 3 messages");
        api.publish(NAME, "after the topic's dry run");
        confirm(browser, "Removed 3 messages");
        assertThat(api.get("topics/" + NAME).get("messages").getAsLong()).isOne();
    }

    private static void confirm(Browser browser, String outcome) {
        browser.fill("Type " + NAME + " to confirm", NAME)
                .confirm("Remove messages")
                .sees(outcome);
    }
}
