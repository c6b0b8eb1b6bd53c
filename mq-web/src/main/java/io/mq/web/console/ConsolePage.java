package io.mq.web.console;

import io.mq.core.config.RequestOrigin;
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

/** Serves the console from memory, which it takes when the first browser comes. */
@WebServlet({ConsolePage.INDEX, ConsolePage.FOLDER + "/*"})
public class ConsolePage extends HttpServlet {

    static final String INDEX = "/index.html";
    static final String FOLDER = "/console";

    /** By path, and unchanged after {@link #init}: no path of a request ever gets to a disk. */
    private final Map<String, ConsoleFile> files = new HashMap<>();

    private String policy;

    /** The files are the same on every node and tell nothing of this one, so that anybody may have them. */
    public static boolean serves(HttpServletRequest request) {
        return request.getServletPath().equals(INDEX)
                || request.getServletPath().equals(FOLDER);
    }

    @Override
    public void init() {
        load(INDEX);
        load(FOLDER + "/");
        policy = BrowserRules.policyOf(files.get(INDEX).text());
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

    /** Relative links alone fail where a proxy serves the page at its prefix without a slash, such as {@code /mq}. */
    private ConsoleFile index(HttpServletRequest request) throws IOException {
        String prefix = ((RequestOrigin) request.getAttribute(RequestOrigin.class.getName())).prefix();
        if (prefix.isEmpty()) {
            return files.get(INDEX);
        }
        String page = files.get(INDEX).text().replace("<head>", "<head><base href=\"" + prefix + "/\">");
        return new ConsoleFile(INDEX, page.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = request.getServletPath() + Objects.toString(request.getPathInfo(), "");
        if (files.containsKey(path)) {
            response.setHeader(BrowserRules.POLICY, policy);
            (path.equals(INDEX) ? index(request) : files.get(path)).send(request, response);
        } else if (path.equals(FOLDER) || path.equals(FOLDER + "/")) {
            // People guess this address. The way from it is relative, since a proxy may have put a path in front.
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", path.equals(FOLDER) ? "./" : "../");
        } else {
            response.sendError(HttpServletResponse.SC_NOT_FOUND);
        }
    }
}
