package io.mq.web.problem;

import io.mq.core.broker.Broker;
import io.mq.core.broker.RefusalCheck;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import jakarta.inject.Inject;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.ResponseBuilder;
import jakarta.ws.rs.core.Response.Status.Family;
import jakarta.ws.rs.core.UriInfo;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Maps exceptions to HTTP responses for all resources. */
public final class ProblemMappers {

    private static final Logger LOG = System.getLogger(ProblemMappers.class.getName());

    private ProblemMappers() {}

    /** Maps the broker's errors. */
    @Provider
    public static final class BrokerErrorMapper implements ExceptionMapper<BrokerException> {

        @Inject
        private Broker broker;

        @Override
        public Response toResponse(BrokerException e) {
            return problemResponse(broker.refusals(), e);
        }
    }

    /** Maps the errors of JAX-RS: unknown paths, methods and media types. */
    @Provider
    public static final class HttpErrorMapper implements ExceptionMapper<WebApplicationException> {

        @Inject
        private Broker broker;

        @Context
        private Request request;

        @Context
        private UriInfo uri;

        @Override
        public Response toResponse(WebApplicationException e) {
            Optional<BrokerException> refusal = refusalIn(e);
            if (refusal.isPresent()) {
                return problemResponse(broker.refusals(), refusal.get());
            }
            Response.StatusType status = e.getResponse().getStatusInfo();
            if (status.getFamily() == Family.SUCCESSFUL || status.getFamily() == Family.REDIRECTION) {
                return e.getResponse();
            }
            ResponseBuilder problem =
                    problem(status.getStatusCode(), e.getMessage()).response();
            String allowed = e.getResponse().getHeaderString(HttpHeaders.ALLOW);
            return allowed == null
                    ? problem.build()
                    : problem.header(HttpHeaders.ALLOW, allowed).build();
        }

        /**
         * Creates the error body. JAX-RS's default message only repeats the status, so a more helpful text replaces it.
         */
        private Problem problem(int status, String message) {
            return message.startsWith("HTTP " + status)
                    ? Problem.ofHttp(
                            status, request.getMethod(), uri.getRequestUri().getRawPath())
                    : Problem.ofHttp(status, message);
        }
    }

    /** Maps unreadable bodies and unexpected exceptions. */
    @Provider
    public static final class FallbackMapper implements ExceptionMapper<Throwable> {

        @Inject
        private Broker broker;

        @Override
        public Response toResponse(Throwable e) {
            return problemResponse(broker.refusals(), toBrokerException(e));
        }
    }

    /** Returns the error that the client gets for an exception, and logs an unexpected one. */
    public static BrokerException toBrokerException(Throwable e) {
        Optional<BrokerException> refusal = refusalIn(e);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (e instanceof ProcessingException) {
            return BrokerException.of(
                    Reason.INVALID_FIELD,
                    "the request cannot be read: %s; see /openapi".formatted(e.getMessage()),
                    Map.of("field", "body"));
        }
        LOG.log(Level.ERROR, "A request failed unexpectedly", e);
        return BrokerException.of(Reason.INTERNAL, "internal error: " + e);
    }

    private static Response problemResponse(RefusalCheck refusals, BrokerException e) {
        if (refusals.isInDoubt(e)) {
            // ConfirmingRequest takes the entity, and responds later. JAX-RS would commit an error status at once.
            return Response.ok(e, Problem.MEDIA_TYPE).build();
        }
        ResponseBuilder response = Problem.of(e).response();
        e.retryAfter().ifPresent(delay -> response.header(HttpHeaders.RETRY_AFTER, seconds(delay)));
        return response.build();
    }

    /** Formats a delay for the Retry-After header, which allows only whole seconds. The result is at least 1. */
    public static String seconds(Duration delay) {
        return Long.toString(Math.max(1, delay.toSeconds()));
    }

    /** Finds the broker error in the chain of causes. A JSON parser or a future may have wrapped it. */
    private static Optional<BrokerException> refusalIn(Throwable e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof BrokerException refusal) {
                return Optional.of(refusal);
            }
        }
        return Optional.empty();
    }
}
