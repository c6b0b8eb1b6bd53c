package io.mq.web.console;

import io.mq.web.request.OriginAttribute;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Serves the console's files from memory. They are loaded on the first request. */
@WebServlet(
        value = {ConsolePage.INDEX, ConsolePage.FOLDER + "/*"},
        asyncSupported = true)
public class ConsolePage extends HttpServlet {

    static final String INDEX = "/index.html";
    static final String FOLDER = "/console";

    /**
     * The console's files by path, loaded once by {@link #init}. Requests only look up this map, which rules out path
     * traversal.
     */
    private final Map<String, ConsoleFile> files = new HashMap<>();

    private String policy;

    /**
     * Returns whether the request is for a console file. These files reveal nothing about the node and need no
     * authentication.
     */
    public static boolean serves(HttpServletRequest request) {
        return request.getServletPath().equals(INDEX)
                || request.getServletPath().equals(FOLDER);
    }

    @Override
    public void init() {
        load(INDEX);
        load(FOLDER + "/");
        policy = SecurityHeaders.policyOf(files.get(INDEX).text());
    }

    private void load(String path) {
        if (path.endsWith("/")) {
            getServletContext().getResourcePaths(path).forEach(this::load);
            return;
        }
        try (InputStream in = getServletContext().getResourceAsStream(path)) {
            files.put(path, new ConsoleFile(path, in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the index page. If a proxy serves the console under a path prefix, adds a {@code base} element with that
     * prefix. Otherwise a browser at {@code /mq} would resolve relative links against {@code /}, not {@code /mq/}.
     */
    private ConsoleFile index(HttpServletRequest request) throws IOException {
        String prefix = OriginAttribute.get(request).prefix();
        if (prefix.isEmpty()) {
            return files.get(INDEX);
        }
        String page = files.get(INDEX)
                .text()
                .replace("<head>", "<head><base href=\"" + prefix + request.getContextPath() + "/\">");
        return new ConsoleFile(INDEX, page.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = request.getServletPath() + Objects.toString(request.getPathInfo(), "");
        if (files.containsKey(path)) {
            response.setHeader(SecurityHeaders.POLICY, policy);
            (path.equals(INDEX) ? index(request) : files.get(path)).send(request, response);
        } else if (path.equals(FOLDER) || path.equals(FOLDER + "/")) {
            // Users often try /console, so redirect them to the index page at the root. The URL is relative, because a
            // proxy may have added a path prefix.
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", path.equals(FOLDER) ? "./" : "../");
        } else {
            response.sendError(HttpServletResponse.SC_NOT_FOUND);
        }
    }
}
