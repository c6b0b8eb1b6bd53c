package io.mq.web.filter;

import io.mq.core.broker.RefusalCheck;
import io.mq.core.error.BrokerException;
import io.mq.web.transport.Exchange;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;

/**
 * A request whose refusal waits for the {@link RefusalCheck} without holding a thread. An exception mapper cannot
 * suspend its request. JAX-RS therefore ends with an empty, uncommitted response, and this class keeps the request open
 * until it has written the error.
 */
public final class ConfirmingRequest extends HttpServletRequestWrapper {

    private static final String ATTRIBUTE = ConfirmingRequest.class.getName();

    private final HttpServletResponse response;
    private final RefusalCheck refusals;
    private final Exchange exchange;

    /** Null unless JAX-RS has ended with a refusal that is in doubt. */
    private volatile BrokerException withheld;

    /** Confined to the dispatching thread. */
    private boolean wasSuspended;

    /** Takes a refusal that is in doubt out of the exception mapper's response. */
    @Provider
    public static class Withholding implements ContainerResponseFilter {

        @Override
        public void filter(ContainerRequestContext request, ContainerResponseContext response) {
            if (response.getEntity() instanceof BrokerException refusal) {
                ((ConfirmingRequest) request.getProperty(ATTRIBUTE)).withheld = refusal;
                response.setEntity(null);
            }
        }
    }

    private ConfirmingRequest(HttpServletRequest request, HttpServletResponse response, RefusalCheck refusals) {
        super(request);
        this.response = response;
        this.refusals = refusals;
        this.exchange = Exchange.of(request);
    }

    static ConfirmingRequest wrap(HttpServletRequest request, HttpServletResponse response, RefusalCheck refusals) {
        ConfirmingRequest wrapped = new ConfirmingRequest(request, response, refusals);
        request.setAttribute(ATTRIBUTE, wrapped);
        return wrapped;
    }

    @Override
    public AsyncContext startAsync(ServletRequest asyncRequest, ServletResponse asyncResponse) {
        AsyncContext context = super.startAsync(asyncRequest, asyncResponse);
        wasSuspended = true;
        return new InterceptedAsyncContext(context, () -> finish(context));
    }

    /** Suspends a request that was refused synchronously. Must be called when the filter chain has returned. */
    void afterDispatch() {
        if (!wasSuspended && withheld != null) {
            AsyncContext context = super.startAsync(this, response);
            context.setTimeout(-1);
            finish(context);
        }
    }

    private void finish(AsyncContext context) {
        if (withheld == null) {
            context.complete();
        } else {
            // The container sends this status if it ends the request itself, as at a shutdown.
            response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
            var _ = refusals.confirm(withheld).thenAcceptAsync(error -> send(error, context), exchange.executor());
        }
    }

    private void send(BrokerException error, AsyncContext context) {
        try {
            if (!exchange.isClosed()) {
                FrontFilter.refuse(error, response);
            }
        } catch (IOException e) {
            exchange.abort();
        } finally {
            context.complete();
        }
    }
}
