package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.END;
import static org.openqa.selenium.Keys.ENTER;
import static org.openqa.selenium.Keys.SPACE;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Checks the dialog that shows the broker's plans. {@link ConsoleIT} provides the node and the browser. */
record PlanConsoleChecks(Browser browser, Api api) {

    void deletionsShowWhatIsLost() throws IOException {
        api.createTopic("chores");
        api.publish("chores", "dishes");
        api.reject("chores", "doers", "no soap");
        browser.open("groups/doers/settings").press("Delete group").sees("1 dead letter");
        browser.fill("Type doers to confirm", "doers").keys(ENTER).sees("Deleted group doers");

        schedule("chores");
        browser.use(ScreenProfile.NARROW_LIGHT)
                .open("topics/chores/settings")
                .press("Delete topic")
                .sees("Deletes 1 scheduled message");
        schedule("chores");
        browser.fill("Type chores to confirm", "chores")
                .keys(ENTER)
                .sees("Nothing was changed", "Deletes 2 scheduled messages")
                .check("plan-changed");
        assertThat(api.get("topics/chores").get("scheduled").getAsInt()).isEqualTo(2);
        browser.press("Delete").sees("Deleted topic chores");
    }

    private void schedule(String topic) {
        api.call("POST", "topics/" + topic + "/messages", Map.of("payload", "", "delay", "1h"));
    }

    void seekCountsJobs() {
        api.createTopic("errands");
        api.publish("errands", "done", "waiting", "waiting");
        api.settle("errands", "runners", "ack");

        browser.open("groups/runners").press("Seek").press("Dry run").sees("1 finished job");
        browser.focus("Go on at").keys(END).seesNo("1 finished job").fill("Offset", "2");
        browser.focus("Skip the unsettled jobs before this position").keys(SPACE);
        browser.press("Dry run").sees("1 unsettled job").press("Move group").sees("Moved runners", "Skipped");
        JsonObject last = api.receive("errands", "runners");
        assertThat(last.get("offset").getAsInt()).isEqualTo(2);

        Map<String, ?> retry = Map.of("token", last.get("token"), "action", "nack", "delay", "1h");
        api.call("POST", "topics/errands/groups/runners/settle", Map.of("results", List.of(retry)));
        browser.open("groups/runners/messages?state=delayed&message=0:2").press("Skip");
        browser.sees("Skip these messages?", "skips 1 message").press("Skip").sees("Skipped 1 message");
    }

    void deadLettersOutsideThePlanStay() {
        api.createTopic("claims");
        api.publish("claims", "first", "second", "third", "fourth");
        api.reject("claims", "clerks", "outage");
        browser.open("dead-letters/clerks/claims").press("Discard all").sees("1 dead letter");
        api.reject("claims", "clerks", "outage");
        browser.press("Discard").sees("Discarded 1 message", "Dead (1)");

        browser.press("Redrive all").sees("1 dead letter").fill("Messages per second", "500");
        api.reject("claims", "clerks", "outage");
        browser.press("Redrive").sees("Accepted 1 message", "Finished: 1 redriven", "Dead (1)");
    }

    void parkedRowStandsForItsOwnMessages() {
        api.createTopic("lots");
        api.call("PUT", "groups/valets", Map.of("ackMode", "QUEUE", "maxAttempts", 1, "afterLastAttempt", "park_key"));
        Map.of("car", "nack", "van", "nack", "bus", "park").forEach((key, action) -> {
            api.call("POST", "topics/lots/messages", Map.of("key", key, "encoding", "utf8"));
            api.settle("lots", "valets", action);
        });

        browser.open("dead-letters/valets/lots?state=parked").press("Discard these 1");
        browser.press("Discard").sees("Discarded 1 message", "Parked (2)");
    }

    void partitionsAreRefusedWhileKeysWait() throws IOException {
        api.createTopic("ledger");
        api.call("POST", "topics/ledger/messages", Map.of("key", "account", "encoding", "utf8"));

        browser.open("topics/ledger/settings").press("Edit settings").fill("Partitions", "2");
        browser.keys(ENTER).sees("has messages with keys").check("partitions-refused");
        browser.fill("Partitions", "1").fill("Deduplication window", "1h").keys(ENTER);
        browser.sees("Saved the settings", "Deduplication window 1h", "Partitions 1");
    }
}
