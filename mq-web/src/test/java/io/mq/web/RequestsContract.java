package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.RawHttp.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The REST API either executes a request exactly as sent, or rejects it with a reason and changes nothing. */
@TestInstance(Lifecycle.PER_CLASS)
public abstract class RequestsContract {

    private static final String JSON = "Content-Type: application/json";
    private static final String TEXT = "Content-Type: text/plain";
    private static final String TOPIC = "/api/v1/topics/t";
    private static final String MESSAGES = TOPIC + "/messages";
    private static final String STORED = TOPIC + "/partitions/0/messages";
    private static final String SEEK = "/api/v1/groups/g/seek";
    private static final String OFFSETS = "/api/v1/groups/g/offsets";

    private RawHttp http;

    /** Returns the address of the server under test. */
    public abstract InetSocketAddress server() throws IOException;

    /**
     * A request and its expected response.
     *
     * @param parts strings that the response body must contain
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
    private record Row(
            String method, String target, byte[] body, List<String> headers, int status, List<String> parts) {

        Row as(Charset charset, String contentType) {
            return new Row(
                    method,
                    target,
                    new String(body, StandardCharsets.UTF_8).getBytes(charset),
                    List.of("Content-Type: " + contentType),
                    status,
                    parts);
        }

        Row with(String... newHeaders) {
            return new Row(method, target, body, List.of(newHeaders), status, parts);
        }

        String name() {
            return "%s %s %s %s → %d"
                    .formatted(
                            method,
                            shortened(target),
                            headers,
                            shortened(new String(body, StandardCharsets.UTF_8)),
                            status);
        }

        private static String shortened(String text) {
            return text.length() > 80 ? text.substring(0, 80) + "…" : text;
        }
    }

    private static Row row(String method, String target, String body, int status, String... parts) {
        return new Row(
                method,
                target,
                body.getBytes(StandardCharsets.UTF_8),
                body.isEmpty() ? List.of() : List.of(JSON),
                status,
                List.of(parts));
    }

    private static Row post(String target, String body, int status, String... parts) {
        return row("POST", target, body, status, parts);
    }

    private static Row get(String target, int status, String... parts) {
        return row("GET", target, "", status, parts);
    }

    @BeforeAll
    void createTopicAndGroup() throws IOException {
        http = new RawHttp(server());
        assertStatus(201, post("/api/v1/topics", "{\"name\":\"t\",\"config\":{\"retention\":\"7d\"}}", 201));
        for (int i = 0; i < 3; i++) {
            assertStatus(201, post(MESSAGES, "{\"payload\":\"SGk=\"}", 201));
        }
        assertStatus(200, row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":2}", 200));
    }

    private Answer send(Row row) throws IOException {
        return http.send(row.method, row.target, row.body, row.headers.toArray(String[]::new));
    }

    private void assertStatus(int status, Row row) throws IOException {
        Answer response = send(row);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
    }

    /** Returns all state that a request could change. */
    private String state() throws IOException {
        String state = send(get("/api/v1/topics", 200)).body()
                + send(get(TOPIC, 200)).body()
                + send(get("/api/v1/groups/g", 200)).body();
        // Remove the fields that change over time even without requests.
        return state.replaceAll("\"(\\w+PerSecond|lagSeconds|trend|state)\":[^,}]*", "");
    }

    private Stream<DynamicTest> tests(Row... rows) {
        return Stream.of(rows).map(row -> DynamicTest.dynamicTest(row.name(), () -> assertResponse(row)));
    }

    private void assertResponse(Row row) throws IOException {
        String before = state();
        Answer response = send(row);
        assertThat(response.status()).as(response.body()).isEqualTo(row.status);
        assertThat(row.parts).allSatisfy(part -> assertThat(response.body()).contains(part));
        if (row.status >= 400) {
            assertThat(response.headers()).containsEntry("content-type", "application/problem+json");
            assertThat(state()).isEqualTo(before);
        }
    }

    @TestFactory
    Stream<DynamicTest> unknownMembersAreReportedWithTheClosestMatch() {
        return tests(
                post(MESSAGES, "{\"temperature\":20}", 400, "temperature", "payload"),
                post(
                        MESSAGES,
                        "{\"payload\":\"SGk=\",\"dead_leter\":true}",
                        400,
                        "dead_leter",
                        "the closest match is deadLetter"),
                post(
                        MESSAGES,
                        "{\"orderId\":1}",
                        400,
                        "orderId is not known here; to publish a JSON document as it is"),
                post(MESSAGES, "[{\"orderId\":1}]", 400, "application/octet-stream"),
                post(MESSAGES, "{\"payload\":{\"orderId\":1}}", 400, "application/octet-stream"),
                post(MESSAGES, "{\"Payload\":\"SGk=\"}", 400, "Payload", "the closest match is payload"),
                post(MESSAGES, "{}", 400, "payload is missing"),
                post(MESSAGES, "{\"partition\":0}", 400, "payload is missing"),
                post(MESSAGES, "{\"payload\":null}", 400, "payload is missing"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partition\":3}", 400, "the closest match is partitions"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"retention_bytes\":3}",
                        400,
                        "retention_bytes is not known",
                        "the closest match is config.retentionBytes"),
                post("/api/v1/topics", "{\"\":\"x\"}", 400, "'' is not known"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"retenton\":\"1d\"}}",
                        400,
                        "config.retenton",
                        "config.retention"),
                row("PATCH", TOPIC, "{\"config\":{\"messageBytes\":3}}", 400, "config.messageBytesMax"),
                row("PATCH", TOPIC, "{\"name\":\"u\"}", 400, "name is not known"),
                row(
                        "PUT",
                        OFFSETS,
                        "{\"topic\":\"t\",\"offset\":1,\"meta\":\"x\"}",
                        400,
                        "the closest match is metadata"),
                row("PUT", "/api/v1/cluster/shards/0/leader", "{\"node\":\"n\"}", 400, "the closest match is nodeId"),
                post(
                        SEEK,
                        "{\"topic\":\"t\",\"to\":\"earliest\",\"dry-run\":true}",
                        400,
                        "the closest match is dryRun"));
    }

    @TestFactory
    Stream<DynamicTest> acceptsSnakeAndCamelCaseAndDryRunChangesNothing() {
        return Stream.concat(
                tests(
                        post(SEEK, "{\"topic\":\"t\",\"to\":\"earliest\",\"dry_run\":true}", 200, "\"offset\":0"),
                        post(SEEK, "{\"topic\":\"t\",\"to\":\"earliest\",\"dryRun\":true}", 200, "\"offset\":0"),
                        post(SEEK, "{\"topic\":\"t\",\"to\":\"earliest\",\"dryRun\":\"true\"}", 200, "\"offset\":0"),
                        post(
                                SEEK,
                                "{\"topic\":\"t\",\"to\":\"earliest\",\"dryRun\":\"yes\"}",
                                400,
                                "dryRun must be true or false",
                                "yes"),
                        post(
                                SEEK,
                                "{\"topic\":\"t\",\"to\":\"earliest\",\"dryRun\":1}",
                                400,
                                "dryRun must be true or false"),
                        post(
                                SEEK,
                                "{\"topic\":\"t\",\"to\":\"earliest\",\"dryRun\":true,\"dry_run\":false}",
                                400,
                                "dryRun is specified more than once"),
                        get(OFFSETS + "?topic=t", 200, "\"committedOffset\":2")),
                tests(
                        post(
                                "/api/v1/topics",
                                "{\"name\":\"snake\",\"config\":{\"retention_bytes\":1000000,\"message_bytes_max\":5000,\"validate_compressed\":true}}",
                                201,
                                "\"retentionBytes\":1000000",
                                "\"messageBytesMax\":5000",
                                "\"validateCompressed\":true"),
                        post(MESSAGES, "{\"payload\":\"SGk=\",\"dead_letter\":true}", 201, "t.dlq"),
                        row("POST", MESSAGES + "?dead_letter=true", "Hi", 201, "t.dlq")
                                .with(TEXT),
                        row("POST", MESSAGES + "?dead%5Fletter=true", "Hi", 201, "t.dlq")
                                .with(TEXT),
                        get(STORED + "?max_bytes=1", 200, "\"offset\":0"),
                        get("/api/v1/topics?page_size=1", 200, "nextPageToken")));
    }

    @TestFactory
    Stream<DynamicTest> numbersAreParsedExactlyOrRejected() {
        return tests(
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":4294967298}", 400, "partitions", "4294967298"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":1.5}", 400, "partitions", "1.5"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":1e999999999}", 400, "partitions"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":1e-999999999}", 400, "partitions"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":1e99999999999}", 400, "partitions"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"partitions\":-1}",
                        400,
                        "partitions must be a whole number from 0 to 2147483647"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":true}", 400, "partitions"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":[1]}", 400, "partitions", "a list"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":{}}", 400, "partitions", "an object"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":NaN}", 400, "not valid JSON"),
                post("/api/v1/topics", "{\"name\":\"x\",\"partitions\":01}", 400, "not valid JSON"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"retentionBytes\":99999999999999999999}}",
                        400,
                        "config.retentionBytes",
                        "99999999999999999999"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"retentionBytes\":\"1GiB\"}}",
                        400,
                        "config.retentionBytes must be a whole number",
                        "1GiB"),
                post("/api/v1/topics", "{\"name\":\"x\",\"config\":{\"retentionBytes\":-1}}", 400, "config.retention"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"messageBytesMax\":2147483648}}",
                        400,
                        "config.messageBytesMax"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":1.5}", 400, "offset must be a whole number", "1.5"),
                row(
                        "PUT",
                        OFFSETS,
                        "{\"topic\":\"t\",\"offset\":" + "9".repeat(50_000) + "}",
                        400,
                        "offset must be a whole number"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":\"\"}", 400, "offset must be a whole number"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":\" 1\"}", 400, "offset must be a whole number"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":\"2\"}", 200, "\"committedOffset\":2"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":2.0}", 200, "\"committedOffset\":2"),
                row("PUT", OFFSETS, "{\"topic\":\"t\",\"offset\":0.2e1}", 200, "\"committedOffset\":2"),
                row(
                        "PUT",
                        OFFSETS,
                        "{\"topic\":\"t\",\"offset\":\"2e0\",\"partition\":null}",
                        200,
                        "\"committedOffset\":2"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"exponent\",\"partitions\":\"2\",\"config\":{\"retentionBytes\":1e9}}",
                        201,
                        "\"retentionBytes\":1000000000",
                        "\"partition\":1"));
    }

    @TestFactory
    Stream<DynamicTest> rejectsWrongTypesAndInvalidValues() {
        return tests(
                post(MESSAGES, "{\"payload\":12}", 400, "payload must be text"),
                post(MESSAGES, "{\"payload\":{\"a\":1}}", 400, "payload", "an object"),
                post(MESSAGES, "{\"payload\":\"no base64!\"}", 400, "payload is not valid base64"),
                post(
                        MESSAGES,
                        "{\"payload\":\"SGk\",\"durability\":\"flushed\"}",
                        400,
                        "durability must be WRITTEN or FSYNCED or REPLICATED"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"encoding\":\"latin1\"}", 400, "encoding must be base64 or utf8"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"headers\":[]}", 400, "headers must be a JSON object"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"headers\":{\"a\":1}}", 400, "headers.a must be text"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"headers\":{\"a\":null}}", 400, "headers.a is missing"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"headers\":{\"a\":{\"b\":\"c\"}}}", 400, "headers.a"),
                post(
                        MESSAGES,
                        "{\"payload\":\"SGk\",\"headers\":{\"a\":\"1\",\"a\":\"2\"}}",
                        400,
                        "headers.a is specified more than once"),
                post(MESSAGES, "{\"payload\":\"SGk\",\"payload\":\"SGk\"}", 400, "payload is specified more than once"),
                post("/api/v1/topics", "{\"name\":7}", 400, "name must be text"),
                post("/api/v1/topics", "{\"name\":null}", 400, "name is missing"),
                post("/api/v1/topics", "{\"name\":\"x\",\"config\":\"7d\"}", 400, "config must be a JSON object"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"retention\":7}}",
                        400,
                        "config.retention must be text"),
                post("/api/v1/topics", "{\"name\":\"x\",\"config\":{\"retention\":\"soon\"}}", 400, "config.retention"),
                post("/api/v1/topics", "{\"name\":\"x\",\"config\":{\"retention\":\"1M\"}}", 400, "months or minutes"),
                post(
                        "/api/v1/topics",
                        "{\"name\":\"x\",\"config\":{\"validateCompressed\":\"1\"}}",
                        400,
                        "config.validateCompressed"),
                post(SEEK, "{\"topic\":\"t\",\"to\":\"earlier\"}", 400, "to must be earliest or latest"),
                post(SEEK, "{\"topic\":\"t\",\"to\":\"earliest\",\"offset\":1}", 400, "only one"),
                post(
                        SEEK,
                        "{\"topic\":\"t\",\"time\":\"yesterday\"}",
                        400,
                        "time",
                        "yesterday",
                        "2026-01-31T12:00:00Z"),
                post(SEEK, "{\"topic\":\"t\",\"time\":1798000000}", 400, "time must be text such as", "a number"),
                post(
                        SEEK,
                        "{\"topic\":\"t\",\"time\":\"+1000000000-12-31T23:59:59Z\"}",
                        400,
                        "is not a timestamp such as"),
                post(
                        SEEK,
                        "{\"topic\":\"t\",\"time\":\"-1000000000-01-01T00:00:00Z\"}",
                        400,
                        "is not a timestamp such as"),
                post(SEEK, "{\"to\":\"earliest\"}", 400, "topic is missing"));
    }

    @TestFactory
    Stream<DynamicTest> bodiesThatAreNotOneJsonObjectAreRefused() {
        return tests(
                post(MESSAGES, "{\"payload\":\"SGk=\"} and more", 400, "body is not valid JSON at line 1, column"),
                post(MESSAGES, "{\"payload\":\"SGk=\"}{}", 400, "body is not valid JSON"),
                post(MESSAGES, "{\"payload\":\"SGk=\"", 400, "body is not valid JSON"),
                post(MESSAGES, "{'payload':'SGk='}", 400, "body is not valid JSON"),
                post(MESSAGES, "{\"payload\":\"SGk=\",}", 400, "body is not valid JSON"),
                post(MESSAGES, "[{\"payload\":\"SGk=\"}]", 400, "JSON object", "a list"),
                post(MESSAGES, "\"SGk=\"", 400, "JSON object", "text"),
                post(MESSAGES, "null", 400, "JSON object", "null"),
                post(MESSAGES, " ", 400, "body is empty"),
                post(MESSAGES, "", 400, "body is empty").with(JSON),
                post("/api/v1/topics", "", 415, "Content-Type: application/json"),
                row("PATCH", TOPIC, "", 415, "Content-Type: application/json"),
                row("PUT", OFFSETS, "", 415, "Content-Type: application/json"),
                post(SEEK, "", 415, "Content-Type: application/json"),
                post(MESSAGES, "[".repeat(50_000), 400, "JSON object"),
                post(MESSAGES, "{\"a\":".repeat(10_000), 400, "a is not known"),
                post(MESSAGES, "{\"payload\":\"" + "A".repeat(3 << 20) + "\"}", 413, "the body has more than"));
    }

    @TestFactory
    Stream<DynamicTest> bodyIsDecodedInItsCharsetOrRejected() {
        String message = "{\"encoding\":\"utf8\",\"payload\":\"grüße\"}";
        Row stored = post(MESSAGES, message, 201);
        Row refused = post(MESSAGES, message, 400, "UTF-8 at byte");
        return tests(
                stored,
                stored.as(StandardCharsets.ISO_8859_1, "application/json; charset=ISO-8859-1"),
                refused.as(StandardCharsets.UTF_16, "application/json"),
                refused.as(StandardCharsets.UTF_16LE, "application/json"),
                stored.as(StandardCharsets.UTF_16LE, "application/json; charset=utf-16le"),
                stored.as(StandardCharsets.UTF_16BE, "application/json;charset=utf-16"),
                post(MESSAGES, "\uFEFF" + message, 201),
                refused.as(StandardCharsets.ISO_8859_1, "application/json"),
                refused.as(StandardCharsets.ISO_8859_1, "application/json; charset=utf-8"),
                post(MESSAGES, message, 400, "charset", "latin-99").with(JSON + ";charset=latin-99"),
                post(
                        MESSAGES,
                        "{\"encoding\":\"utf8\",\"payload\":\"\\ud800\"}",
                        400,
                        "payload has an unpaired surrogate"),
                post(
                        MESSAGES,
                        "{\"payload\":\"SGk=\",\"headers\":{\"a\":\"\\udc00\"}}",
                        400,
                        "headers.a has an unpaired surrogate"),
                post(
                        MESSAGES,
                        "{\"payload\":\"SGk=\",\"headers\":{\"\\udc00\":\"a\"}}",
                        400,
                        "headers has an unpaired surrogate"),
                row(
                        "PUT",
                        OFFSETS,
                        "{\"topic\":\"t\",\"offset\":1,\"metadata\":\"\\ud83c\"}",
                        400,
                        "metadata has an unpaired surrogate"),
                post(MESSAGES, "{\"encoding\":\"utf8\",\"payload\":\"\\ud83c\\udf0d\"}", 201));
    }

    @Test
    void latin1TextIsStoredAsUtf8() throws IOException {
        assertStatus(201, post("/api/v1/topics", "{\"name\":\"text\"}", 201));
        Row latin = post("/api/v1/topics/text/messages", "{\"encoding\":\"utf8\",\"payload\":\"grüße\"}", 201)
                .as(StandardCharsets.ISO_8859_1, "application/json; charset=ISO-8859-1");
        assertStatus(201, latin);

        assertThat(send(get("/api/v1/topics/text/partitions/0/messages/0", 200)).body())
                .isEqualTo("grüße");
    }

    @Test
    void versionOfAClientIsConfirmedUnlessItIsNewer() throws IOException {
        for (Row row : List.of(post(MESSAGES, "{\"payload\":\"SGk=\"}", 201), get(TOPIC, 200), get(STORED, 200))) {
            RawHttp.Answer older = send(row.with(JSON, "mq-client-version: 0.6.0"));
            RawHttp.Answer newer = send(row.with(JSON, "mq-client-version: 100.0.0"));

            assertThat(older.status()).isEqualTo(row.status());
            assertThat(older.headers()).containsEntry("mq-client-version", "accepted");
            assertThat(newer.status()).isEqualTo(409);
            assertThat(newer.body()).contains("UPGRADE_UNFINISHED", "needs mq 100.0 or newer");
        }
    }

    @TestFactory
    Stream<DynamicTest> acceptsStandardUrlSafeAndUnpaddedBase64() {
        return tests(
                post(MESSAGES, "{\"payload\":\"+/+/\"}", 201),
                post(MESSAGES, "{\"payload\":\"-_-_\"}", 201),
                post(MESSAGES, "{\"payload\":\"SGk\"}", 201),
                post(MESSAGES, "{\"payload\":\"SGk=\"}", 201),
                post(MESSAGES, "{\"payload\":\"SGk==\"}", 400, "payload is not valid base64"),
                post(MESSAGES, "{\"payload\":\"S\"}", 400, "payload is not valid base64"),
                post(MESSAGES, "{\"payload\":\"SGk\\n\"}", 400, "payload is not valid base64"));
    }

    @TestFactory
    Stream<DynamicTest> parametersAreValidatedLikeJsonFields() {
        return tests(
                get(STORED + "?ofset=2", 400, "ofset is not known", "the closest match is offset"),
                get(STORED + "?offset=abc", 400, "offset must be a whole number", "abc"),
                get(STORED + "?offset=1.5", 400, "offset must be a whole number"),
                get(STORED + "?offset=99999999999999999999", 400, "offset must be a whole number"),
                get(STORED + "?offset=", 400, "offset must be a whole number"),
                get(STORED + "?offset=1&offset=2", 400, "offset is specified more than once"),
                get(STORED + "?maxBytes=1&max_bytes=2", 400, "max_bytes is specified more than once"),
                get(STORED + "?offset=1e0", 200, "\"offset\":1"),
                get(STORED + "?max=0", 400, "max must be a whole number from 1 to 1000"),
                get(STORED + "?max=1001", 400, "max must be a whole number from 1 to 1000"),
                get(STORED + "?maxBytes=8388609", 400, "maxBytes must be a whole number from 1 to 8388608"),
                get(STORED + "?wait=31s", 400, "wait must be 0s to 30s"),
                get(STORED + "?wait=5", 400, "wait", "needs a unit"),
                get(STORED + "?encoding=UTF-8", 400, "encoding must be base64 or utf8"),
                get(STORED + "?encoding=UTF8", 200),
                get(STORED + "?offset=%ZZ", 400),
                get("/api/v1/topics?prefix=%E4", 400, "query has bytes that are not valid UTF-8"),
                get(TOPIC + "/partitions/abc/messages", 400, "partition must be a whole number", "abc"),
                get(TOPIC + "/partitions/0/messages/abc", 400, "offset must be a whole number", "abc"),
                get("/api/v1/topics?prefix=&pageSize=&pageToken=", 200, "\"t\""),
                get("/api/v1/topics?pagesize=1", 400, "the closest match is pageSize"),
                get("/api/v1/topics?pageSize=-1", 400, "page"),
                get("/api/v1/groups/g/offsets", 400, "topic is missing"),
                get(TOPIC + "?verbose=true", 400, "verbose is not known"),
                get("/api/v1/node?verbose=true", 400, "verbose is not known here: this request has no parameters"),
                get("/api/v1/cluster?verbose=true", 400, "verbose is not known"),
                row("DELETE", TOPIC + "?preview=true", "", 400, "preview is not known"),
                row("DELETE", TOPIC, "{\"dryRun\":true}", 400, "body is not allowed"),
                row("DELETE", "/api/v1/groups/g?topic=t", "", 400, "topic is not known"),
                row("PATCH", TOPIC + "?partitions=4", "{}", 400, "partitions is not known here: put it in the body"),
                post(MESSAGES + "?key=a", "{\"payload\":\"SGk=\"}", 400, "key is not known"),
                post(MESSAGES + "?partition=x", "Hi", 400, "partition must be a whole number")
                        .with(TEXT),
                post(MESSAGES + "?partition=", "Hi", 400, "partition must be a whole number")
                        .with(TEXT),
                post(MESSAGES + "?durability=most", "Hi", 400, "durability must be")
                        .with(TEXT),
                post(MESSAGES + "?deadLetter", "Hi", 400, "deadLetter must be true or false")
                        .with(TEXT),
                post(MESSAGES + "?deadLetter=1", "Hi", 400, "deadLetter must be true or false")
                        .with(TEXT),
                post(MESSAGES + "?headers.a=1", "Hi", 400, "headers.a is not known")
                        .with(TEXT),
                post(MESSAGES + "?header.a=1&header.a=2", "Hi", 400, "header.a is specified more than once")
                        .with(TEXT),
                post(MESSAGES + "?header.a=%FF", "Hi", 400, "not valid UTF-8").with(TEXT),
                post(MESSAGES + "?header.my_name=1&key=%C3%A4", "Hi", 201).with(TEXT),
                post(MESSAGES + "?header.long=" + "%C3%A4".repeat(30_000), "Hi", 201)
                        .with(TEXT));
    }

    @TestFactory
    Stream<DynamicTest> rawBodiesArePublishedAndHttpErrorsAreExplained() {
        return tests(
                post(MESSAGES, "hello", 201, "\"offset\"").with(),
                post(MESSAGES, "", 201),
                post(MESSAGES, "hello", 201).with("Content-Type: application/x-www-form-urlencoded"),
                post(MESSAGES, "hello", 400, "Content-Type", "'*/*'").with("Content-Type: */*"),
                post(MESSAGES, "hello", 400, "Content-Type").with(JSON, "Content-Type: text"),
                post(MESSAGES, "hello", 400, "Content-Type is specified more than once")
                        .with(JSON, TEXT),
                post(MESSAGES, "hello", 400, "Content-Type", "application/json").with("Content-Type: text"),
                post(MESSAGES, "hello", 415, "Content-Encoding").with(TEXT, "Content-Encoding: gzip"),
                post("/api/v1/topics/t%ZZ/messages", "hello", 400, "'t%ZZ'").with(TEXT),
                post("/api/v1/topics/t%/messages", "hello", 400, "'t%'").with(TEXT),
                post("/api/v1/topics/t%00/messages", "hello", 400, "'t%00'").with(TEXT),
                post("/api/v1/topics/t\\x/messages", "hello", 400, "'t\\\\x'").with(TEXT),
                post("/api/v1/topics", "{\"name\":\"x\"}", 415, "UNSUPPORTED_MEDIA_TYPE", "application/json")
                        .with(TEXT),
                get("/api/v1/nothing", 404, "NOT_FOUND"),
                get("/openapi", 200, "/api/v1/topics/{topic}:"),
                get("/openapi", 200, "\"/api/v1/topics/{topic}\":{").with("Accept: application/json"),
                get("/openapi?format=JSON", 200, "\"/api/v1/topics/{topic}\":{"),
                get("/openapi?format=xml", 400, "format must be json or yaml"),
                get("/api/v1/application.wadl", 404, "/api/v1/application.wadl"),
                get("/api/v1/forwarded", 404, "NOT_FOUND"),
                row("CONNECT", TOPIC, "", 501, "CONNECT"),
                get("/api/v1/topics", 406, "NOT_ACCEPTABLE", "omit the Accept header")
                        .with("Accept: image/png"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "APPLICATION/JSON",
                "application/json; charset=ISO-8859-1",
                "text/html;q=0.9, application/json;q=0.5",
                "text/html, */*;q=0.1",
                "application/problem+json",
                "a/b/c",
                ""
            })
    void acceptHeaderVariantsAllYieldUtf8Json(String accept) throws IOException {
        Answer response = send(get(TOPIC, 200).with("Accept: " + accept));

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.headers()).containsEntry("content-type", "application/json");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "text/plain, application/openmetrics-text | text/plain",
                "application/openmetrics-text, text/plain | application/openmetrics-text",
                "application/openmetrics-text;version=1.0.0;q=0.5, text/plain;q=0.3 | application/openmetrics-text",
                "application/openmetrics-text;q=0.3, text/plain;q=0.5 | text/plain",
                "application/json | text/plain",
                "*/* | text/plain"
            })
    void metricsFormatFollowsAcceptHeader(String accept, String type) throws IOException {
        Answer response = send(get("/metrics", 200).with("Accept: " + accept));

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().get("content-type")).startsWith(type);
    }

    /** Apache HttpClient sends this Upgrade header by default. RFC 9110, 7.8, lets servers ignore it. */
    @Test
    void upgradeHeaderIsIgnored() throws IOException {
        String[] offer = {"Connection: Upgrade", "Upgrade: TLS/1.2"};

        assertStatus(200, get(TOPIC, 200).with(offer));
        assertStatus(404, row("DELETE", "/api/v1/groups/nobody", "", 404).with(offer));
        assertResponse(post("/api/v1/topics", "{\"name\":\"t\",\"partitions\":9}", 409, "TOPIC_EXISTS")
                .with(JSON, offer[0], offer[1]));
        assertStatus(
                200,
                get(TOPIC, 200)
                        .with("Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABk"));
    }

    @Test
    void headerValuesMayHaveAnyByteExceptLineBreaksAndNul() throws IOException {
        assertStatus(200, get(TOPIC, 200).with("Cookie: city=Köln", "User-Agent: 東京", "X-Note: a\177b"));
        assertStatus(400, get(TOPIC, 400).with("X-Note: a\rb"));
        assertStatus(400, get(TOPIC, 400).with("X-Note: a\0b"));
        assertStatus(400, get(TOPIC, 400).with("X-Note: a\nX-Other: b"));
        assertStatus(400, get(TOPIC, 400).with("Upgrade: a\nX-Other: b"));
        assertStatus(200, get(TOPIC, 200).with("X-Folded: a\r\n b\r\n c", "X-Empty:"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"chunked, gzip", "gzip, chunked", "gzip", "gzip\r\nTransfer-Encoding: chunked"})
    void transferCodingsOtherThanChunkedAreRefused(String codings) throws IOException {
        try (Socket client =
                new Socket(http.server().getAddress(), http.server().getPort())) {
            client.setSoTimeout(60_000);
            String request = "POST %s HTTP/1.1\r\nHost: mq\r\nTransfer-Encoding: %s\r\n\r\n1\r\nx\r\n0\r\n\r\n"
                    .formatted(MESSAGES, codings);
            client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));

            assertThat(client.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("HTTP/1.1 400");
        }
    }

    @Test
    void chunkedRequestGetsContinueBeforeItsFirstChunk() throws IOException {
        try (Socket client =
                new Socket(http.server().getAddress(), http.server().getPort())) {
            client.setSoTimeout(60_000);
            PrintStream out = new PrintStream(client.getOutputStream(), true, StandardCharsets.UTF_8);
            out.print("POST /api/v1/topics HTTP/1.1\r\nHost: mq\r\nConnection: close\r\n" + JSON
                    + "\r\nTransfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n");
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
            // Payara adds headers to the interim response.
            assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList()).startsWith("HTTP/1.1 100 Continue");

            out.print("1b\r\n{\"name\":\"t\",\"partitions\":9}\r\n0\r\n\r\n");

            assertThat(in.readLine()).startsWith("HTTP/1.1 409");
        }
    }

    @Test
    void unsupportedMethodGetsAnAllowHeader() throws IOException {
        Answer response = send(row("DELETE", "/api/v1/topics", "", 405));

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.headers()).containsEntry("content-type", "application/problem+json");
        assertThat(response.headers().get("allow").split(", *"))
                .contains("GET", "POST")
                .doesNotContain("DELETE");
    }
}
