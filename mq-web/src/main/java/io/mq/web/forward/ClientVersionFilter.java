package io.mq.web.forward;

import io.mq.core.broker.Version;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;

/**
 * Refuses the requests of a newer command line, and confirms the check to the others. A forwarded request is checked by
 * the node that serves it.
 */
@Provider
@PreMatching
public class ClientVersionFilter implements ContainerRequestFilter {

    /** Takes the header directly, because a streamed response bypasses the response filters. */
    @Context
    private HttpServletResponse response;

    @Override
    public void filter(ContainerRequestContext request) {
        String client = request.getHeaderString(Version.CLIENT_HEADER);
        if (client != null && request.getProperty(ForwardingFilter.TARGET) == null) {
            Version.requireSupported(client);
            response.setHeader(Version.CLIENT_HEADER, Version.ACCEPTED);
        }
    }
}
