package io.mq.web.filter;

import io.mq.core.error.BrokerException;
import io.mq.web.forward.LeaderWait;
import io.mq.web.problem.ErrorPage;
import io.mq.web.request.BasePaths;
import io.mq.web.transport.ServletTransport;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.inject.Instance;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.servlet.http.MappingMatch;
import java.io.IOException;

/**
 * Moves each request off the HTTP thread pool of a stock server, so that mq's slow clients cannot block the server's
 * other applications. The filter sees a request twice: first it starts an async dispatch, which Payara runs on a thread
 * of its own, and on that thread it hands the request to the {@link ServletTransport}.
 */
public final class DispatchFilter extends HttpFilter {

    /** The attribute that holds the request as it arrived. The dispatched request has only the servlet's path. */
    private static final String ORIGINAL = DispatchFilter.class.getName();

    private final ServletTransport transport;
    private final HttpAuthenticator authenticator;
    private final LeaderWait leaderWait;
    private final Instance<RequestContextController> requestScopes;

    public DispatchFilter(
            ServletTransport transport,
            HttpAuthenticator authenticator,
            LeaderWait leaderWait,
            Instance<RequestContextController> requestScopes) {
        this.requestScopes = requestScopes;
        this.transport = transport;
        this.authenticator = authenticator;
        this.leaderWait = leaderWait;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request.getAttribute(ORIGINAL) instanceof HttpServletRequest original) {
            serve(original, response, chain);
        } else {
            dispatch(request, response);
        }
    }

    private void dispatch(HttpServletRequest request, HttpServletResponse response) throws IOException {
        try {
            transport.begin(request);
        } catch (BrokerException e) {
            FrontFilter.refuse(e, response);
            return;
        }
        request.setAttribute(ORIGINAL, request);
        AsyncContext context = request.startAsync();
        context.setTimeout(-1);
        // Do not dispatch to the client's path. Payara has already decoded it, and would parse it a second time.
        // The servlet path is the client's path for the default servlet and for the server's *.jsp mapping.
        MappingMatch match = request.getHttpServletMapping().getMappingMatch();
        boolean isUnknown = match == MappingMatch.DEFAULT || match == MappingMatch.EXTENSION;
        context.dispatch(isUnknown ? ErrorPage.PATH : request.getServletPath());
    }

    private void serve(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        leaderWait
                .await(BasePaths.withinApplication(request.getRequestURI(), request.getContextPath()))
                .join();
        // Payara does not activate CDI's request scope for an async dispatch.
        RequestContextController requestScope = requestScopes.get();
        requestScope.activate();
        try {
            transport.serve(request, new ProblemResponse(request, response), chain, () -> authenticator.admit(request));
        } finally {
            requestScope.deactivate();
            requestScopes.destroy(requestScope);
        }
    }

    /** Renders errors, because Payara shows no error page after an async dispatch. */
    private static final class ProblemResponse extends HttpServletResponseWrapper {

        private final HttpServletRequest request;

        ProblemResponse(HttpServletRequest request, HttpServletResponse response) {
            super(response);
            this.request = request;
        }

        @Override
        public void sendError(int status) throws IOException {
            FrontFilter.sendProblem(status, request, this);
        }

        @Override
        public void sendError(int status, String message) throws IOException {
            sendError(status);
        }
    }
}
