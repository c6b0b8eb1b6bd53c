package io.mq.web.grizzly;

import io.mq.core.error.Failures;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.LeaderWait;
import io.mq.web.transport.Exchange;
import io.mq.web.transport.Exchanges;
import io.mq.web.transport.Upload;
import java.util.concurrent.CompletableFuture;
import org.glassfish.grizzly.filterchain.FilterChainContext;
import org.glassfish.grizzly.http.HttpContent;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.http.Method;
import org.glassfish.grizzly.http.util.Header;
import org.glassfish.grizzly.http.util.HttpStatus;

/** Opens the {@link Exchange} for a request's head, and decides whether and when the body is read. */
record Admission(
        Exchanges exchanges,
        Connections connections,
        HttpAuthenticator authenticator,
        LeaderWait leaderWait,
        long bodyBytesMax) {

    private static final String BEARER = "Bearer ";

    /** The request attribute that holds the {@link Upload} while a body is arriving. */
    static final String UPLOAD = Upload.class.getName();

    /** Returns null if no exchange was opened for the request. */
    static Exchange exchangeOf(HttpRequestPacket request) {
        return (Exchange) request.getAttribute(Exchange.ATTRIBUTE);
    }

    Exchange begin(FilterChainContext filters, HttpRequestPacket request, HttpContent first) {
        Exchange exchange = exchanges.begin(GrizzlyChannel.of(request, filters.getFilterChain()));
        request.setAttribute(Exchange.ATTRIBUTE, exchange);
        connections.refusal(filters.getConnection()).ifPresent(refusal -> {
            exchange.refuse(refusal);
            request.getResponse().setHeader(Header.Connection, "close");
        });
        if (!exchange.tryHoldHead(Connections.headBytes(filters.getConnection(), request))) {
            // There is no memory for the headers, so reject the request at once.
            closeAfterResponse(request);
        } else if (request.getMethod() == Method.CONNECT) {
            // Do not collect the body. Grizzly treats the rest of the connection as the body, so it would never end.
            return exchange;
        } else if (first.isLast() && !HttpContent.isBroken(first)) {
            // The whole body arrived in one read. It needs no size check, because one read is smaller than any body
            // size limit.
            exchange.requestMemory()
                    .resize((long) Upload.COPIES * first.getContent().remaining());
        } else if (!request.requiresAcknowledgement() || acknowledge(filters, request)) {
            request.setAttribute(
                    UPLOAD,
                    new Upload(
                            exchange,
                            request.getContentLength(),
                            bodyBytesMax,
                            () -> authenticator.authenticateEarly(new GrizzlyRequest(request), exchange.executor())));
        }
        return exchange;
    }

    /** Returns a future that completes when the body may be read. It never fails. */
    CompletableFuture<Void> admit(HttpRequestPacket request, Exchange exchange) {
        CompletableFuture<Void> signedIn = signInByToken(request, exchange);
        if (exchange.refusal().isPresent()) {
            return signedIn;
        }
        CompletableFuture<Void> delayed = leaderWait.await(request.getRequestURI());
        return delayed.isDone() ? signedIn : CompletableFuture.allOf(signedIn, delayed);
    }

    /**
     * Checks a bearer token before the request enters the container, so that the check blocks no thread. After the
     * token issuer rotates its keys, all requests with a JWT wait for the new keys and could otherwise occupy every
     * worker thread.
     */
    private CompletableFuture<Void> signInByToken(HttpRequestPacket request, Exchange exchange) {
        String authorization = request.getHeader(Header.Authorization);
        if (authorization == null || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return CompletableFuture.completedFuture(null);
        }
        return authenticator
                .authenticateEarly(new GrizzlyRequest(request), exchange.executor())
                .exceptionally(failure -> {
                    exchange.refuse(Failures.toBrokerException(failure, "the token cannot be checked"));
                    return null;
                });
    }

    /** Answers an Expect header. Returns false if Grizzly will reject the request for an unknown expectation. */
    private static boolean acknowledge(FilterChainContext filters, HttpRequestPacket request) {
        if (!"100-continue".equalsIgnoreCase(request.getHeader(Header.Expect))) {
            return false;
        }
        HttpResponsePacket response = request.getResponse();
        response.setInterimStatus(HttpStatus.CONINTUE_100);
        filters.write(response);
        return true;
    }

    /** Marks the body as broken, because Grizzly would otherwise read all of it before it closes the connection. */
    static void closeAfterResponse(HttpRequestPacket request) {
        request.setContentBroken(true);
        request.getResponse().setHeader(Header.Connection, "close");
    }
}
