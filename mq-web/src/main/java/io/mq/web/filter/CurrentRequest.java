package io.mq.web.filter;

import io.mq.core.session.Session;
import io.mq.web.resource.Responder;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Provides the request's session and responder to resources. CDI's built-in {@link HttpServletRequest} bean cannot do
 * this, because Payara does not set it in an async dispatch.
 */
@RequestScoped
public class CurrentRequest {

    private HttpServletRequest request;

    public void set(HttpServletRequest request) {
        this.request = request;
    }

    @Produces
    public Session session() {
        return HttpAuthenticator.of(request);
    }

    @Produces
    public Responder responder() {
        return FrontFilter.responderOf(request);
    }
}
