package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** Checks the console's patterns of failure reasons. {@link ConsoleIT} provides the node and the browser. */
record DeadLetterConsoleChecks(Api api, Browser browser) {

    void redriveByPatternAndDiscardBySearch() throws IOException {
        api.createTopic("charges");
        api.publish("charges", "test card", "tea", "cocoa", "coffee");
        List.of(
                        "Card of ada@example.com declined",
                        "Gateway timeout for order 4711",
                        "Gateway timeout for order 4712",
                        "com.example.billing.ChargeException: could not charge the customer for ORD-4713 after 3 attempts; caused by: java.net.ConnectException: HTTP 503 from 10.0.0.7:443")
                .forEach(reason -> api.reject("charges", "charger", reason));

        browser.open("dead-letters/charger/charges?search=gateway+timout")
                .sees("Example: Gateway timeout for order 4711", "No such messages", "The nearest reasons")
                .check("dead-letter-patterns");
        browser.press("Redrive these 2").sees("2 dead letters").check("redrive-pattern");
        browser.press("Redrive").sees("Finished: 2 redriven", "Dead (2)");
        assertThat(api.receive("charges", "charger").get("payload").getAsString())
                .isEqualTo("tea");

        browser.fill("Find text", "test card").seesNo("No such messages").press("Discard matching");
        browser.sees("1 dead letter").press("Discard").sees("Dead (1)");
        browser.press("Redrive matching").sees("There is nothing to do").press("Close");
    }
}
