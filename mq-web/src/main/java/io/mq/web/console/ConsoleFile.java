package io.mq.web.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/** One file of the console, compressed in advance. Immutable. */
final class ConsoleFile {

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html",
            "css", "text/css",
            "js", "text/javascript",
            "svg", "image/svg+xml");

    /**
     * Matches an Accept-Encoding header that allows gzip. Does not match {@code gzip;q=0}, which forbids it. Source:
     * RFC 9110, 12.5.3.
     */
    private static final Pattern ACCEPTS_GZIP = Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0[.0]*\\s*(,|$))");

    private final String type;
    private final byte[] plain;
    private final byte[] compressed;

    /** The ETag. It is a hash of the content, so all nodes that run the same version send the same ETag. */
    private final String tag;

    ConsoleFile(String path, byte[] content) throws IOException {
        type = TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "text/plain") + ";charset=UTF-8";
        plain = content;
        compressed = gzip(content);
        tag = "\"" + UUID.nameUUIDFromBytes(content) + "\"";
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(content);
        }
        return bytes.toByteArray();
    }

    String text() {
        return new String(plain, StandardCharsets.UTF_8);
    }

    void send(HttpServletRequest request, HttpServletResponse response) throws IOException {
        // Browsers cache the file but revalidate it on each use, so an upgrade takes effect immediately.
        response.setHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
        response.setHeader(HttpHeaders.ETAG, "W/" + tag);
        response.setHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT_ENCODING);
        if (header(request, HttpHeaders.IF_NONE_MATCH).contains(tag)) {
            response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
            return;
        }
        byte[] body = plain;
        if (ACCEPTS_GZIP.matcher(header(request, HttpHeaders.ACCEPT_ENCODING)).find()) {
            response.setHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
            body = compressed;
        }
        response.setContentType(type);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }

    private static String header(HttpServletRequest request, String name) {
        return Objects.toString(request.getHeader(name), "");
    }
}
