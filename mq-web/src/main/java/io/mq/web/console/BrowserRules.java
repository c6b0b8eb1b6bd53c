package io.mq.web.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.ws.rs.core.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.regex.Pattern;

/** The headers that tell a browser what it may do with an answer. Programs pass them by. */
public final class BrowserRules {

    static final String POLICY = "Content-Security-Policy";

    private static final String NOTHING = "default-src 'none'; frame-ancestors 'none'";

    /** With trusted types and no way to make one, a browser refuses to turn any text into markup or script. */
    private static final String OWN_FILES = NOTHING
            + "; script-src 'self' 'sha256-%s'; style-src 'self'; img-src 'self'; connect-src 'self'"
            + "; base-uri 'self'; form-action 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private static final Pattern IMPORT_MAP = Pattern.compile("(?s)<script type=\"importmap\">(.*?)</script>");

    private BrowserRules() {}

    /** Returns the response to go on with: whatever it will hold, it runs no script and is part of no other page. */
    public static HttpServletResponse applyTo(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader(POLICY, NOTHING);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
        return request.getHeader("X-Requested-With") == null ? response : new WithoutDialog(response);
    }

    /** Browsers take an import map only from within the page, so the policy names this one by its hash. */
    static String policyOf(String page) {
        String map =
                IMPORT_MAP.matcher(page).results().findFirst().orElseThrow().group(1);
        try {
            byte[] asParsed = map.replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(asParsed);
            return OWN_FILES.formatted(Base64.getEncoder().encodeToString(hash));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Asks a page for a token: asked for a password, the browser would put its own dialog over the page's form. */
    private static final class WithoutDialog extends HttpServletResponseWrapper {

        WithoutDialog(HttpServletResponse response) {
            super(response);
        }

        @Override
        public void setHeader(String name, String value) {
            super.setHeader(name, name.equalsIgnoreCase(HttpHeaders.WWW_AUTHENTICATE) ? "Bearer realm=\"mq\"" : value);
        }
    }
}
