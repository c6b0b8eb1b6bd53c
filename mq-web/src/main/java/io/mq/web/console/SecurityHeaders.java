package io.mq.web.console;

import io.mq.core.message.Sha256;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.ws.rs.core.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;

/** Sets the security headers that restrict what a browser may do with a response. Other clients ignore them. */
public final class SecurityHeaders {

    static final String POLICY = "Content-Security-Policy";

    private static final String DENY_ALL_POLICY = "default-src 'none'; frame-ancestors 'none'";

    /**
     * The Content Security Policy for the console's files. Its last two directives make the browser reject all strings
     * passed to {@code innerHTML} and similar APIs, which prevents script injection.
     */
    private static final String CONSOLE_POLICY = DENY_ALL_POLICY
            + "; script-src 'self' 'sha256-%s'; style-src 'self'; img-src 'self'; connect-src 'self'"
            + "; base-uri 'self'; form-action 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    /** The headers of every response. */
    public static final Map<String, String> DEFAULTS = Map.of(
            POLICY,
            DENY_ALL_POLICY,
            "X-Content-Type-Options",
            "nosniff",
            "Cross-Origin-Resource-Policy",
            "same-origin");

    private static final Pattern IMPORT_MAP = Pattern.compile("(?s)<script type=\"importmap\">(.*?)</script>");

    private SecurityHeaders() {}

    /**
     * Sets default headers that forbid scripts and framing. The caller must use the returned response, which may wrap
     * the given one.
     */
    public static HttpServletResponse applyTo(HttpServletRequest request, HttpServletResponse response) {
        DEFAULTS.forEach(response::setHeader);
        return request.getHeader("X-Requested-With") == null ? response : new BearerChallengeResponse(response);
    }

    /**
     * Returns the Content Security Policy for a page. The policy forbids inline scripts, but an import map has to be
     * inline. The page's import map is therefore allowed by its hash.
     */
    static String policyOf(String page) {
        String map =
                IMPORT_MAP.matcher(page).results().findFirst().orElseThrow().group(1);
        byte[] asParsed = map.replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
        byte[] hash = Sha256.newDigest().digest(asParsed);
        return CONSOLE_POLICY.formatted(Base64.getEncoder().encodeToString(hash));
    }

    /**
     * Replaces the Basic challenge with Bearer, so that the browser does not open its password dialog over the
     * console's sign-in form.
     */
    private static final class BearerChallengeResponse extends HttpServletResponseWrapper {

        BearerChallengeResponse(HttpServletResponse response) {
            super(response);
        }

        @Override
        public void setHeader(String name, String value) {
            super.setHeader(name, withoutBasic(name, value));
        }

        @Override
        public void addHeader(String name, String value) {
            super.addHeader(name, withoutBasic(name, value));
        }

        private static String withoutBasic(String name, String value) {
            return name.equalsIgnoreCase(HttpHeaders.WWW_AUTHENTICATE) ? "Bearer realm=\"mq\"" : value;
        }
    }
}
