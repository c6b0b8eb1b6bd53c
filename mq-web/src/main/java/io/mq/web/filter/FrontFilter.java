package io.mq.web.filter;

import io.mq.core.error.BrokerException;
import io.mq.web.console.SecurityHeaders;
import io.mq.web.problem.Problem;
import io.mq.web.problem.ProblemMappers;
import io.mq.web.request.BasePaths;
import io.mq.web.request.Field;
import io.mq.web.request.Target;
import io.mq.web.resource.Responder;
import io.mq.web.transport.Exchange;
import jakarta.inject.Inject;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.MappingMatch;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Runs before all resources and pages. Authenticates the caller, and rejects requests that the servlet container would
 * mishandle. For example, the container might return 200 for an unsupported method, or silently replace invalid
 * characters in a URL.
 */
@WebFilter(
        urlPatterns = "/*",
        asyncSupported = true,
        dispatcherTypes = {DispatcherType.REQUEST, DispatcherType.ASYNC})
public class FrontFilter extends HttpFilter {

    /** The HTTP methods allowed for pages, as opposed to JAX-RS resources. */
    private static final List<String> READ_METHODS = List.of("GET", "HEAD");

    private static final String RESPONDER = Responder.class.getName();

    @Inject
    private HttpAuthenticator authenticator;

    @Inject
    private CurrentRequest current;

    @Inject
    private AnonymousAccess anonymous;

    /** The servlet paths under which JAX-RS checks the HTTP method, so that this filter does not have to. */
    private static final Set<String> RESOURCES = Set.of(BasePaths.API, BasePaths.METRICS);

    /** Used by the container, which injects the fields. */
    public FrontFilter() {}

    @SuppressWarnings("UnnecessaryAssignment") // Tests have no container to inject the field.
    public FrontFilter(HttpAuthenticator authenticator, AnonymousAccess anonymous) {
        this.anonymous = anonymous;
        this.authenticator = authenticator;
        this.current = new CurrentRequest();
    }

    public static Responder responderOf(HttpServletRequest request) {
        return (Responder) request.getAttribute(RESPONDER);
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse bare, FilterChain chain)
            throws IOException, ServletException {
        // Undoes the status from DefaultStatusProbe.
        bare.setStatus(HttpServletResponse.SC_OK);
        HttpServletResponse response = SecurityHeaders.applyTo(request, bare);
        HttpServletRequest readable;
        try {
            anonymous.admit(request);
            readable = new ValidatedRequest(request);
            Exchange exchange = exchangeOf(request);
            authenticator.admit(request);
            request.setAttribute(
                    RESPONDER,
                    new Responder(exchange, response, request.getMethod().equals("HEAD")));
        } catch (BrokerException e) {
            refuse(e, response);
            return;
        }
        current.set(request);
        String method = request.getMethod();
        if (method.equals("CONNECT")) {
            // Reject CONNECT here. Its body never ends, so any code that read the body would block forever.
            sendProblem(HttpServletResponse.SC_NOT_IMPLEMENTED, request, response);
        } else if (READ_METHODS.contains(method) || RESOURCES.contains(request.getServletPath())) {
            ConfirmingRequest confirming = ConfirmingRequest.wrap(readable, response, authenticator.refusals());
            pass(confirming, response, chain);
            confirming.afterDispatch();
        } else if (!isPage(request)) {
            sendProblem(HttpServletResponse.SC_NOT_FOUND, request, response);
        } else {
            response.setHeader("Allow", String.join(", ", READ_METHODS) + ", OPTIONS");
            if (!method.equals("OPTIONS")) {
                sendProblem(HttpServletResponse.SC_METHOD_NOT_ALLOWED, request, response);
            }
        }
    }

    /** @throws BrokerException if the request was rejected while it was being received */
    private static Exchange exchangeOf(HttpServletRequest request) {
        Exchange exchange = Exchange.of(request);
        exchange.refusal()
                .filter(refusal -> !HttpAuthenticator.isServedAnonymously(request, refusal))
                .ifPresent(refusal -> {
                    throw refusal;
                });
        return exchange;
    }

    private static void pass(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (HttpAuthenticator.seesOnlyStatus(request)) {
            StatusOnlyResponse status = new StatusOnlyResponse(response);
            chain.doFilter(request, status);
            status.send();
        } else {
            chain.doFilter(request, response);
        }
    }

    static void refuse(BrokerException refusal, HttpServletResponse response) throws IOException {
        refusal.retryAfter().ifPresent(delay -> response.setHeader("Retry-After", ProblemMappers.seconds(delay)));
        Problem.of(refusal).write(response);
    }

    static void sendProblem(int status, HttpServletRequest request, HttpServletResponse response) throws IOException {
        Problem.ofHttp(status, request.getMethod(), request.getRequestURI()).write(response);
    }

    /** Returns whether the path maps to a servlet or to an existing static file. */
    private static boolean isPage(HttpServletRequest request) throws IOException {
        return request.getHttpServletMapping().getMappingMatch() != MappingMatch.DEFAULT
                || (request.getServletPath().startsWith("/")
                        && request.getServletContext().getResource(request.getServletPath()) != null);
    }

    private static final class ValidatedRequest extends HttpServletRequestWrapper {

        private final String path;
        private final String query;

        /** @throws BrokerException if the path, query or Content-Type is malformed or ambiguous */
        ValidatedRequest(HttpServletRequest request) {
            super(request);
            path = Target.encoded("path", request.getRequestURI());
            query = request.getQueryString() == null ? null : Target.encoded("query", request.getQueryString());
            if (path.contains(";")) {
                throw Field.invalid(
                        "path",
                        "has a ';', but matrix parameters are not supported; write %3B for a literal semicolon");
            }
            List<String> contentTypes = Collections.list(request.getHeaders("Content-Type"));
            contentTypes.forEach(ValidatedRequest::requireMediaType);
            if (contentTypes.size() > 1) {
                throw Field.invalid("Content-Type", "is specified more than once");
            }
        }

        private static void requireMediaType(String contentType) {
            try {
                if (!MediaType.valueOf(contentType).isWildcardSubtype()) {
                    return;
                }
            } catch (IllegalArgumentException e) {
                // Fall through: a malformed media type gets the same error as a wildcard type.
            }
            throw Field.invalid(
                    "Content-Type",
                    "must be a media type such as application/json, found " + Field.quoted(contentType));
        }

        @Override
        public String getRequestURI() {
            return path;
        }

        @Override
        public String getQueryString() {
            return query;
        }
    }
}
