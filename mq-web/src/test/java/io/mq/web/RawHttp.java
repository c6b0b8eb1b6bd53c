package io.mq.web;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An HTTP client that sends requests byte for byte. Tests need it for malformed requests, which ordinary clients would
 * correct or reject.
 */
public record RawHttp(InetSocketAddress server) {

    private static final int TIMEOUT_MILLIS = 40_000;

    /** @param headers keyed by lower-case name */
    public record Answer(int status, Map<String, String> headers, String body) {}

    /**
     * Sends a request on a new connection.
     *
     * @param headers complete header lines; Connection, Content-Length and a missing Host are added
     */
    public Answer send(String method, String target, byte[] body, String... headers) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            ByteArrayOutputStream request = new ByteArrayOutputStream();
            String host = Stream.of(headers).anyMatch(line -> line.startsWith("Host:")) ? "" : "Host: mq\r\n";
            request.writeBytes((method + " " + target + " HTTP/1.1\r\n" + host + "Connection: close\r\nContent-Length: "
                            + body.length + "\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            for (String header : headers) {
                request.writeBytes((header + "\r\n").getBytes(StandardCharsets.UTF_8));
            }
            request.writeBytes("\r\n".getBytes(StandardCharsets.UTF_8));
            request.writeBytes(body);
            OutputStream out = socket.getOutputStream();
            out.write(request.toByteArray());
            out.flush();
            return parseResponse(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static Answer parseResponse(String text) throws IOException {
        int end = text.indexOf("\r\n\r\n");
        if (end < 0) {
            throw new IOException("no HTTP answer: '" + text + "'");
        }
        String[] lines = text.substring(0, end).split("\r\n");
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            headers.merge(
                    lines[i].substring(0, colon).toLowerCase(Locale.ROOT),
                    lines[i].substring(colon + 1).strip(),
                    (first, second) -> first + ", " + second);
        }
        return new Answer(Integer.parseInt(lines[0].split(" ")[1]), headers, text.substring(end + 4));
    }
}
