package io.mq.system.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.shell.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code mq publish --json} reads every form in which mq writes messages as JSON. */
abstract class ExportTests extends WithNode {

    private static final long SEED = Long.getLong("mq.test.seed", 1);
    private static final int MESSAGES = 16;
    private static final List<String> PIECES = List.of(
            "am9i", "null", "{\"a\": 1.0}", "\"", "\\", "}", "\r", "\n", "\0", " ", "é", "😀", "\u202e", "\ufeff");

    private final Random random = new Random(SEED);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    ExportTests(String url) {
        super(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"base64", "utf8"})
    void everyExportImportsToTheSameBytes(String encoding) throws Exception {
        boolean isBinary = encoding.equals("base64");
        run("topic create NAME").ok();
        run("topic create NAME-copy").ok();
        List<String> originals = Stream.generate(() -> canonical(content(isBinary)))
                .limit(MESSAGES)
                .toList();
        run("publish NAME --json", String.join("\n", originals)).ok();
        Map<String, String> exports = restExports(encoding);
        if (isBinary) {
            Map.copyOf(exports)
                    .forEach((way, text) ->
                            exports.put(way + " of 0.3.0", text.replace("\"encoding\":\"base64\",", "")));
            exports.putAll(cliExports());
        }

        run("publish NAME --json --delay 1d", String.join("\n", originals)).ok();
        exports.put("scheduled", rest("NAME/scheduled?max=100&encoding=" + encoding, null));
        exports.put("scheduled list", run("scheduled list NAME -n 100 --json").ok());

        int offset = 0;
        for (Map.Entry<String, String> export : exports.entrySet()) {
            String now = export.getKey().startsWith("scheduled") ? " --delay 0s" : "";
            var result = run("publish NAME-copy --json" + now, export.getValue());
            result.ok();
            Json copy = Json.parse(rest("NAME-copy/partitions/0/messages?max=100&offset=" + offset, null))
                    .orElseThrow();
            assertThat(copy.objects("messages"))
                    .as("%s, seed %d", export.getKey(), SEED)
                    .map(message -> canonical(Content.of(message, Encoding.BASE64)))
                    .containsExactlyInAnyOrderElementsOf(originals);
            assertThat(result.errors().contains("warning"))
                    .as(export.getKey())
                    .isEqualTo(export.getKey().endsWith("0.3.0"));
            offset += MESSAGES;
        }
    }

    /** Also makes each message a dead letter. The console downloads the response of {@code export} unchanged. */
    private Map<String, String> restExports(String encoding) throws Exception {
        run("group create NAME --queue --topic NAME").ok();
        StringBuilder received = new StringBuilder();
        for (int count = 0; count < MESSAGES; ) {
            String page = rest(
                    "NAME/groups/NAME/receive",
                    Json.of("max", MESSAGES)
                            .with("wait", "10s")
                            .with("lease", "5m")
                            .with("encoding", encoding));
            received.append(page);
            for (Json message : Json.parse(page).orElseThrow().objects("messages")) {
                rest(
                        "NAME/groups/NAME/settle",
                        Json.of(
                                "results",
                                Json.of("token", message.text("token")).with("action", "reject")));
                count++;
            }
        }
        awaitWithTimeout()
                .untilAsserted(
                        () -> assertThat(run("dead-letters export NAME").ok()).hasLineCount(MESSAGES));
        Map<String, String> exports = new LinkedHashMap<>(Map.of("receive", received.toString()));
        for (String route : List.of(
                "partitions/0/messages?max=100&",
                "messages?max=100&",
                "tail?last=100&max=100&",
                "groups/NAME/messages?",
                "groups/NAME/export?")) {
            exports.put(route, rest("NAME/" + route + "encoding=" + encoding, null));
        }
        return exports;
    }

    private Map<String, String> cliExports() throws IOException {
        Map<String, String> exports = new LinkedHashMap<>();
        for (String command : List.of(
                "consume NAME -e",
                "consume NAME -e --queue NAME-other",
                "tail NAME -e -n 100",
                "message search NAME -n 100",
                "dead-letters list NAME",
                "dead-letters export NAME")) {
            exports.put(command, run(command + " --json").ok());
        }
        for (int offset = 0; offset < MESSAGES; offset++) {
            exports.merge(
                    "message get", run("message get NAME --json " + offset).ok(), String::concat);
        }
        run("consume NAME -e --json --exec 'cat >> input'").ok();
        exports.put("--exec", Files.readString(file("input")));
        run("backup save NAME saved").ok();
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file("saved")))) {
            exports.put("backup", new String(in.readAllBytes(), UTF_8));
        }
        return exports;
    }

    private String rest(String route, Json body) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + "/api/v1/topics/" + route.replace("NAME", name)));
        if (body != null) {
            request.header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static String canonical(Content content) {
        return content.addAsBase64To(Json.empty()).toString();
    }

    private Content content(boolean mayBeBinary) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            headers.put("h" + text(), text());
        }
        return new Content(
                random.nextBoolean() ? Optional.of(bytes(mayBeBinary, 20)) : Optional.empty(),
                bytes(mayBeBinary, 5000),
                headers);
    }

    private byte[] bytes(boolean mayBeBinary, int bytesMax) {
        byte[] bytes = new byte[random.nextInt(bytesMax)];
        random.nextBytes(bytes);
        return mayBeBinary && random.nextBoolean() ? bytes : text().getBytes(UTF_8);
    }

    private String text() {
        return String.join(
                "",
                random.ints(random.nextInt(4), 0, PIECES.size())
                        .mapToObj(PIECES::get)
                        .toList());
    }
}
