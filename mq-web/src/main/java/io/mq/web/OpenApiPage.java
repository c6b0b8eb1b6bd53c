package io.mq.web;

import io.mq.web.problem.Problem;
import io.mq.web.request.Field;
import io.mq.web.request.OriginAttribute;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.yaml.snakeyaml.Yaml;

/**
 * Serves the OpenAPI document as YAML, or as JSON on request. The build generates the document from the operations in
 * {@code META-INF/openapi.yaml} and from the Java records for JSON bodies. Payara could generate a document too, but it
 * would omit the error responses and list only one body type per operation.
 */
@WebServlet(
        value = {OpenApiPage.PATH, OpenApiPage.PATH + "/"},
        asyncSupported = true)
public class OpenApiPage extends HttpServlet {

    static final String PATH = "/openapi";

    private static final Set<String> FORMATS = Set.of("json", "yaml");

    private static final byte[] YAML = read();
    private static final byte[] JSON = json();

    private static byte[] read() {
        try (InputStream in = OpenApiPage.class.getResourceAsStream("/io/mq/web/openapi.yaml")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] json() {
        Object document = new Yaml().load(new String(YAML, StandardCharsets.UTF_8));
        Jsonb json = JsonbBuilder.create();
        return json.toJson(document).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Replaces the document's server URL, {@code /}, with a reverse proxy's path prefix and the context root, if any.
     *
     * @param server the document's declaration of that URL, with {@code %s} in place of the URL
     */
    private static byte[] withPrefix(String prefix, byte[] document, String server) {
        return prefix.isEmpty()
                ? document
                : new String(document, StandardCharsets.UTF_8)
                        .replace(server.formatted("/"), server.formatted(prefix))
                        .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String format = request.getParameter("format");
        if (format != null && !FORMATS.contains(format.toLowerCase(Locale.ROOT))) {
            Problem.of(Field.invalid("format", "must be json or yaml, found " + Field.quoted(format)))
                    .write(response);
            return;
        }
        String accept = request.getHeader("Accept");
        boolean isJsonWanted =
                format == null ? accept != null && accept.contains("json") : format.equalsIgnoreCase("json");
        String prefix = OriginAttribute.get(request).prefix() + request.getContextPath();
        byte[] document =
                isJsonWanted ? withPrefix(prefix, JSON, "\"url\":\"%s\"") : withPrefix(prefix, YAML, "- url: %s\n");
        response.setContentType(isJsonWanted ? "application/json" : "text/plain");
        response.setContentLength(document.length);
        response.getOutputStream().write(document);
    }
}
