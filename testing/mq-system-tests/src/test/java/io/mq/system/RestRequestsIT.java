package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.RawHttp;
import io.mq.web.RawHttp.Answer;
import io.mq.web.RequestsContract;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the tests of {@code RequestsContract} against the real server, whose servlet container may answer a request
 * before mq's REST code sees it.
 */
@ExtendWith(SharedServer.class)
class RestRequestsIT extends RequestsContract {

    private static final byte[] NO_BODY = {};

    private RawHttp http;

    @Override
    public InetSocketAddress server() throws IOException {
        URI url = URI.create(SharedServer.running().httpUrl());
        InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
        http = new RawHttp(address);
        return address;
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /api/v1/topics/%E4/messages, 400, path has bytes that are not valid UTF-8",
        "GET, /nothing, 404, NOT_FOUND",
        "GET, /api/v2/topics, 404, NOT_FOUND",
        "GET, /problem, 404, NOT_FOUND",
        "GET, /openapi/more, 404, NOT_FOUND",
        "PUT, /nothing, 404, /nothing",
        "OPTIONS, *, 404, '*'",
        "PATCH, /api/v2/topics, 404, /api/v2/topics",
        "POST, /, 405, METHOD_NOT_ALLOWED",
        "DELETE, /index.html, 405, METHOD_NOT_ALLOWED",
        "POST, /openapi, 405, METHOD_NOT_ALLOWED",
        "DELETE, /metrics, 405, METHOD_NOT_ALLOWED",
        "TRACE, /metrics, 405, METHOD_NOT_ALLOWED",
        "PUT, /health/ready, 405, METHOD_NOT_ALLOWED",
        "PUT, /api/v1/node, 405, METHOD_NOT_ALLOWED"
    })
    void errorsOnAllPathsUseProblemJson(String method, String target, int status, String part) throws IOException {
        Answer response = http.send(method, target, NO_BODY);

        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().get("content-type")).startsWith("application/problem+json");
        assertThat(response.body()).contains(part);
        if (status == 405) {
            assertThat(response.headers().get("allow")).contains("GET").doesNotContain(method);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited",
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6,"
                        + "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.5,text/plain;q=0.3,*/*;q=0.2",
                "application/json",
                "no media type",
                "*/*"
            })
    void metricsAreTextRegardlessOfAcceptHeader(String accept) throws IOException {
        Answer response = http.send("GET", "/metrics?collect[]=cpu", NO_BODY, "Accept: " + accept);

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().get("content-type")).containsAnyOf("text/plain", "application/openmetrics-text");
        assertThat(response.body()).contains("mq_checkpoint_age_seconds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/.", "/..", "/.%2E", "%5C/%2E%2E"})
    void pathThatEndsInDotsReachesTheApi(String end) throws IOException {
        // Grizzly reuses its path buffers. Each path is longer than the previous one, so that it fills its buffer.
        for (int length = 2000; length < 2020; length++) {
            Answer response = http.send("DELETE", "/api/v1/" + "a".repeat(length) + end, NO_BODY);

            assertThat(response.status()).as(response.body()).isEqualTo(404);
            assertThat(response.body()).contains("NOT_FOUND");
        }
    }

    @Test
    void unescapedUtf8InQueryIsPreserved() throws IOException {
        http.send(
                "POST",
                "/api/v1/topics",
                "{\"name\":\"raw\"}".getBytes(StandardCharsets.UTF_8),
                "Content-Type: application/json");

        Answer response = http.send(
                "POST",
                "/api/v1/topics/raw/messages?key=schlüssel&header.größe=ü",
                "Hi".getBytes(StandardCharsets.UTF_8),
                "Content-Type: text/plain");

        assertThat(response.status()).as(response.body()).isEqualTo(201);
        assertThat(http.send("GET", "/api/v1/topics/raw/partitions/0/messages?encoding=utf8", NO_BODY)
                        .body())
                .contains("\"key\":\"schlüssel\"", "\"größe\":\"ü\"");
    }
}
