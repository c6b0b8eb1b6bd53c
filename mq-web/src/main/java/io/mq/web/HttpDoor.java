package io.mq.web;

import io.mq.core.config.RequestOrigin;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.Credentials;
import io.mq.core.session.PassedOn;
import io.mq.core.session.Session;
import io.mq.core.session.Sessions;
import io.mq.web.console.ConsolePage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.glassfish.grizzly.http.HttpRequestPacket;

/** Signs in whoever sends a request, but for the console's files, and keeps other sites' pages out. */
@ApplicationScoped
public class HttpDoor {

    /** Of the servlet request, as is {@link #ORIGIN}. */
    static final String ANSWERS = Answers.class.getName();

    static final String ORIGIN = RequestOrigin.class.getName();

    private static final String SESSION = Session.class.getName();

    private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    /** Requests that may hold a thread while a password is checked: fewer than there are threads. */
    private static final int WAITING_MAX = 8;

    private static final long PATIENCE_SECONDS = 10;

    private static final Duration BUSY_RETRY = Duration.ofSeconds(1);

    private final Semaphore room = new Semaphore(WAITING_MAX);

    @Inject
    private Sessions sessions;

    /** For the container, which fills in the rest. */
    public HttpDoor() {}

    HttpDoor(Sessions sessions) {
        this.sessions = sessions;
    }

    /** @throws BrokerException where the request is to go no further */
    void open(HttpServletRequest request) {
        request.setAttribute(
                ORIGIN,
                RequestOrigin.of(
                        sessions.proxies(),
                        request.getRemoteAddr(),
                        name -> Collections.list(request.getHeaders(name))));
        requireOwnPage(request);
        if (ConsolePage.serves(request) || of(request) != null) {
            return;
        }
        Session session;
        if (isProbe(request) && request.getHeader("Authorization") == null) {
            session = sessions.ofProbe();
        } else {
            session = signIn(request);
            session.requireUser();
        }
        request.setAttribute(SESSION, session);
    }

    /** The session of the request on this thread. */
    @Produces
    public Session session(HttpServletRequest request) {
        return of(request);
    }

    @Produces
    public Answers answers(HttpServletRequest request) {
        return (Answers) request.getAttribute(ANSWERS);
    }

    static RequestOrigin originOf(HttpServletRequest request) {
        return (RequestOrigin) request.getAttribute(ORIGIN);
    }

    /** Signs the caller in without holding a thread, before the request reaches the container. */
    CompletableFuture<Void> checkEarly(HttpRequestPacket request, Executor executor) {
        if (request.getAttribute(SESSION) != null) {
            return CompletableFuture.completedFuture(null);
        }
        RequestOrigin origin = RequestOrigin.of(
                sessions.proxies(),
                request.getRemoteAddress(),
                name -> StreamSupport.stream(request.getHeaders().values(name).spliterator(), false)
                        .toList());
        CompletableFuture<Session> signedIn = sessions.signIn(
                credentials(request::getHeader, TlsFilter.clientCertificates(request.getConnection()), origin));
        return (signedIn.isDone() ? signedIn : signedIn.whenCompleteAsync((session, failure) -> {}, executor))
                .thenAccept(session -> {
                    session.requireUser();
                    request.setAttribute(SESSION, session);
                });
    }

    static Session of(HttpServletRequest request) {
        return (Session) request.getAttribute(SESSION);
    }

    /** A browser sends what any site has it send, with the user's own credentials and from the user's own machine. */
    private static void requireOwnPage(HttpServletRequest request) {
        // The node before has looked at it, under its own name. No other site can have a browser send this header.
        boolean isPassedOn = request.getHeader(LeaderRequests.FORWARDED_BY) != null;
        if (isPassedOn || !isFromOtherSite(request)) {
            return;
        }
        throw BrokerException.of(
                Reason.PERMISSION_DENIED,
                "this request comes from a page of another site, and a browser has sent it; send it from a program, or a page of this node");
    }

    /** Browsers tell the site only over TLS and on loopback, and the origin with everything that writes. */
    private static boolean isFromOtherSite(HttpServletRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        if ("same-origin".equals(site)) {
            return false;
        }
        String origin = request.getHeader("Origin");
        if (origin != null && !isOf(request, origin)) {
            return true;
        }
        boolean isLink = request.getMethod().equals("GET") && "document".equals(request.getHeader("Sec-Fetch-Dest"));
        return site != null && !site.equals("none") && !isLink;
    }

    private static boolean isOf(HttpServletRequest request, String origin) {
        String authority;
        try {
            authority = URI.create(origin).getRawAuthority();
        } catch (IllegalArgumentException e) {
            return false;
        }
        // A proxy may ask this node by another name, and says then which one it was asked by.
        return authority != null
                && Stream.of(
                                request.getHeader("Host"),
                                request.getHeader("X-Forwarded-Host"),
                                originOf(request).host().orElse(null))
                        .anyMatch(authority::equalsIgnoreCase);
    }

    /** By what the container has found to serve the request: a path may be written in many ways. */
    private static boolean isProbe(HttpServletRequest request) {
        return isServersHealth(request)
                || request.getServletPath().equals(ApiApplication.PATH) && "/health".equals(request.getPathInfo());
    }

    private static boolean isServersHealth(HttpServletRequest request) {
        return request.getServletPath().equals("/health");
    }

    /** The application server's health has everything that this node has to say of itself; strangers are told up or down. */
    static boolean isToldOnlyStatus(HttpServletRequest request) {
        return isServersHealth(request) && !of(request).seesCluster();
    }

    private Session signIn(HttpServletRequest request) {
        CompletableFuture<Session> session = sessions.signIn(credentials(request));
        boolean isWaiting = !session.isDone();
        if (isWaiting && !room.tryAcquire()) {
            throw BrokerException.of(Reason.BROKER_BUSY, "too many passwords are being checked; ask again")
                    .retryAfter(BUSY_RETRY);
        }
        try {
            return session.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof BrokerException refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw BrokerException.of(Reason.BROKER_BUSY, "it takes too long to check the password; ask again")
                    .retryAfter(BUSY_RETRY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw BrokerException.shuttingDown("ask another, or this one after its restart");
        } finally {
            if (isWaiting) {
                room.release();
            }
        }
    }

    private static Credentials credentials(HttpServletRequest request) {
        X509Certificate[] chain = (X509Certificate[]) request.getAttribute(CERTIFICATES);
        return credentials(request::getHeader, chain == null ? List.of() : List.of(chain), originOf(request));
    }

    private static Credentials credentials(
            UnaryOperator<String> headers, List<X509Certificate> chain, RequestOrigin origin) {
        return new Credentials(
                Optional.ofNullable(headers.apply("Authorization")),
                chain,
                origin.address(),
                Optional.ofNullable(headers.apply(PassedOn.HEADER)));
    }
}
