package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.openqa.selenium.Keys.DOWN;
import static org.openqa.selenium.Keys.END;
import static org.openqa.selenium.Keys.ENTER;
import static org.openqa.selenium.Keys.SPACE;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Checks how the console shows and copies tombstones and Kafka's headers, and how it marks a compacted topic. */
record RecordConsoleChecks(Browser browser, Api api) {

    private static final Map<String, Object> TOMBSTONE = Map.of(
            "key",
            "a2V5",
            "tombstone",
            true,
            "createTimeMillis",
            1_000_000_000_000L,
            "headerList",
            List.of(
                    Map.of("name", "hop", "value", "first"),
                    Map.of("name", "id", "base64", "AP8="),
                    Map.of("name", "hop", "value", "second"),
                    Map.of("name", "none")));

    void tombstoneIsShownAndPublishedAgain() throws IOException {
        api.call("POST", "topics", Map.of("name", "table", "config", Map.of("cleanupPolicy", "compact")));
        api.call("POST", "topics/table/messages", TOMBSTONE);
        api.commit("table", "table-readers", 0);

        browser.open("topics/table/messages?message=0:0")
                .sees("at most 1", "This is a tombstone", "Created", "hop first second", "00 ff binary", "none null")
                .check("tombstone");
        browser.press("Publish again")
                .check("publish-tombstone")
                .press("Publish")
                .sees("offset 1");
        assertIsTheTombstone(Api.first(api.get("topics/table/partitions/0/messages?offset=1"), "messages"));

        browser.open("topics/table/traffic").press("Publish").fill("Key", "other");
        browser.focus("Tombstone, which deletes from a compacted topic")
                .keys(SPACE)
                .press("Publish")
                .sees("offset 2");
        assertThat(Api.first(api.get("topics/table/partitions/0/messages?offset=2"), "messages")
                        .has("tombstone"))
                .isTrue();

        browser.open("topics/table/settings").sees("Cleanup policy Compaction (topic)");
        browser.open("topics?search=table").sees("≤ 3");
        browser.open("groups/table-readers").sees("Lag is an upper bound in compacted topics: table.");
    }

    void editKeepsWhatTheFormDoesNotShow() {
        api.createTopic("changes");
        api.call("POST", "topics/changes/messages", TOMBSTONE);
        api.reject("changes", "appliers", "unknown key");
        String dead = "topics/changes/groups/appliers/messages?state=dead";
        Browser.eventually(
                () -> assertThat(api.get(dead).getAsJsonArray("messages")).isNotEmpty());

        browser.open("dead-letters/appliers/changes?message=0:0")
                .press("Edit")
                .fill("Name of header 5", "checked")
                .press("Save")
                .sees("Before it was edited");

        assertIsTheTombstone(Api.first(api.get(dead), "messages"));
    }

    void editKeepsLineEndsAndRepeatedHeaders() {
        List<Map<String, String>> headers = List.of(
                Map.of("name", "hop", "value", "first"),
                Map.of("name", "hop", "value", "two\r\nlines"),
                Map.of("name", "id", "base64", "AP8="));
        api.createTopic("letters");
        api.call(
                "POST",
                "topics/letters/messages",
                Map.of("key", "k\n1", "payload", "a\r\nb\nc\rd", "encoding", "utf8", "headerList", headers));
        api.reject("letters", "readers", "unreadable");

        browser.open("topics/letters?message=0:0").press("Publish again");
        appendToPayloadAndHeader();
        browser.focus("Key and payload are written as")
                .keys(END)
                .press("Publish")
                .sees("offset 1");
        assertIsEdited("topics/letters/partitions/0/messages?offset=1&encoding=utf8");

        browser.open("dead-letters/readers/letters?message=0:0").press("Edit");
        appendToPayloadAndHeader();
        browser.press("Save").sees("Before it was edited");
        assertIsEdited("topics/letters/groups/readers/messages?state=dead&encoding=utf8");
    }

    void expiredMessageIsNotCopiedAsItIs() {
        api.createTopic("offers");
        Map<String, String> headers = Map.of("mq.expires", "1000000000000");
        api.call("POST", "topics/offers/messages", Map.of("headers", headers, "deadLetter", true));

        browser.open("topics/offers.dlq?message=0:0")
                .press("Publish again")
                .fill("Topic", "offers")
                .keys(ENTER);
        browser.sees("has expired").press("Remove header 1").press("Publish").sees("Published to offers,");
    }

    private void appendToPayloadAndHeader() {
        browser.focus("Payload").keys(DOWN, DOWN, DOWN, END, ENTER, "é");
        browser.focus("Value of header 2").keys(END, "!");
    }

    private void assertIsEdited(String target) {
        JsonObject message = Api.first(api.get(target), "messages");
        assertThat(message.get("key").getAsString()).isEqualTo("k\n1");
        assertThat(message.get("payload").getAsString()).isEqualTo("a\r\nb\nc\rd\r\né");
        assertThat(message.getAsJsonArray("headerList")).hasSize(3);
        assertThat(message.get("headerList").toString())
                .containsSubsequence("first", "two\\r\\nlines!")
                .contains("AP8=");
    }

    private static void assertIsTheTombstone(JsonObject message) {
        assertThat(message.get("tombstone").getAsBoolean()).isTrue();
        assertThat(message.get("createTimeMillis").getAsLong()).isEqualTo(TOMBSTONE.get("createTimeMillis"));
        assertThat(message.get("headerList").toString()).containsSubsequence("first", "AP8=", "second", "none");
    }
}
