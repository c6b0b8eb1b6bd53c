package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.UUID;
import javax.net.SocketFactory;

/** Checks a server with a client that closes its sending side after each request, as {@code nc -N} does. */
public final class HalfClosingClient {

    private static final String WAIT = "{\"wait\":\"30s\",\"lease\":\"10m\",\"encoding\":\"utf8\"}";

    /** Arrives in several pieces, and has parts that resemble the token of a lease. */
    private static final String JOB = """
            {"encoding":"utf8","headers":{"token":"a"},"payload":"\\"},{\\"token\\":\\"%s\\\\"}""".formatted("b".repeat(60_000));

    private final SocketFactory sockets;
    private final int port;
    private final String contextRoot;
    private final String versionAndHeaders;
    private final String name = "q" + UUID.randomUUID();
    private final String topic = "topics/" + name;
    private final String receive = topic + "/groups/" + name + "/receive";

    public HalfClosingClient(SocketFactory sockets, int port, String contextRoot, String... versionAndHeaders) {
        this.sockets = sockets;
        this.port = port;
        this.contextRoot = contextRoot;
        this.versionAndHeaders = String.join("\r\n", versionAndHeaders);
    }

    /** Runs all checks on a new topic. */
    public void check() throws IOException {
        assertThat(call("POST", "topics", "{\"name\":\"%s\"}".formatted(name))).startsWith("HTTP/1.1 201");
        everyEmptyWaitIsAnswered();
        jobThatArrivesLaterIsDelivered();
        departureUsesNoAttempt();
        errorKeepsItsStatus();
    }

    private void everyEmptyWaitIsAnswered() throws IOException {
        try (Socket queue = send("POST", receive, "{\"wait\":\"600ms\"}");
                Socket fetch = send("GET", topic + "/partitions/0/messages?wait=600ms", "");
                Socket tail = send("GET", topic + "/tail?wait=600ms", "")) {
            for (Socket client : new Socket[] {queue, fetch, tail}) {
                assertThat(read(client)).startsWith("HTTP/1.1 200").contains("\"messages\":[]");
            }
        }
    }

    private void jobThatArrivesLaterIsDelivered() throws IOException {
        try (Socket client = awaitProbes("H")) {
            publish();

            assertThat("H" + read(client))
                    .startsWith("HTTP/1.1 200")
                    .contains("\"attempt\":1")
                    .containsPattern("}(\r\n0\r\n\r\n)?$");
        }
    }

    private void departureUsesNoAttempt() throws IOException {
        // With no unread byte, this close sends nothing, so only the probes before the delivery can detect it.
        awaitProbes("HTT").close();

        publish();

        assertThat(call("POST", receive, WAIT)).contains("\"attempt\":1", "\"offset\":1");
    }

    private void errorKeepsItsStatus() throws IOException {
        try (Socket client = awaitProbes("H")) {
            assertThat(call("DELETE", topic, "")).startsWith("HTTP/1.1 204");

            // The deletion can overtake a forwarded receive, which then finds no topic.
            assertThat("H" + read(client)).containsPattern("^HTTP/1.1 (409|404) ");
        }
    }

    private Socket awaitProbes(String expected) throws IOException {
        Socket client = send("POST", receive, WAIT);
        assertThat(client.getInputStream().readNBytes(expected.length()))
                .asString(UTF_8)
                .isEqualTo(expected);
        return client;
    }

    private void publish() throws IOException {
        assertThat(call("POST", topic + "/messages", JOB)).startsWith("HTTP/1.1 201");
    }

    private String call(String method, String path, String body) throws IOException {
        try (Socket client = send(method, path, body)) {
            return read(client);
        }
    }

    private Socket send(String method, String path, String body) throws IOException {
        Socket client = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
        client.setSoTimeout(60_000);
        String request = String.join(
                "\r\n",
                "%s %s/api/v1/%s %s".formatted(method, contextRoot, path, versionAndHeaders),
                "Host: localhost",
                "Content-Type: application/json",
                "Content-Length: " + body.length(),
                "",
                body);
        client.getOutputStream().write(request.getBytes(UTF_8));
        client.shutdownOutput();
        return client;
    }

    private static String read(Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), UTF_8);
    }
}
