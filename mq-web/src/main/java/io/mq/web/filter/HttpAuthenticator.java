package io.mq.web.filter;

import io.mq.core.broker.RefusalCheck;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.config.RequestOrigin;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupReport;
import io.mq.core.session.Session;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.AuthorizationHeader;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.session.auth.ProvenPasswords;
import io.mq.web.console.ConsolePage;
import io.mq.web.forward.HttpForwarder;
import io.mq.web.request.BasePaths;
import io.mq.web.request.OriginAttribute;
import io.mq.web.resource.SignInResource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Authenticates all requests except those for the console's files, and rejects cross-site requests. */
@ApplicationScoped
public class HttpAuthenticator {

    private static final String SESSION = Session.class.getName();

    private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    /**
     * The maximum number of requests that may block on a password check. It must be below the number of worker threads,
     * so that logins cannot occupy all of them.
     */
    private static final int WAITING_MAX = 8;

    private static final long TIMEOUT_SECONDS = 10;

    private static final Duration BUSY_RETRY = Duration.ofSeconds(1);

    /** A stock server does not report that a connection has closed, so the least recently used ones are forgotten. */
    private static final int CONNECTIONS_MAX = 10_000;

    /** The connections that have sent a password, by id and in LRU order. Guarded by itself. */
    private final SequencedMap<String, ProvenPasswords> connections = new LinkedHashMap<>(16, 0.75f, true);

    private final Semaphore permits = new Semaphore(WAITING_MAX);

    @Inject
    private Sessions sessions;

    /** Used by the container, which injects the fields. */
    public HttpAuthenticator() {}

    @SuppressWarnings("UnnecessaryAssignment") // Tests have no container to inject the field.
    public HttpAuthenticator(Sessions sessions) {
        this.sessions = sessions;
    }

    /**
     * Rejects a cross-site request, authenticates the caller if necessary, and stores the request's origin and session
     * as request attributes.
     *
     * @throws BrokerException if the request is rejected
     */
    void admit(HttpServletRequest request) {
        request.setAttribute(
                OriginAttribute.NAME,
                RequestOrigin.of(
                        sessions.proxies(),
                        request.getRemoteAddr(),
                        name -> Collections.list(request.getHeaders(name))));
        requireSameOrigin(request);
        if (ConsolePage.serves(request)) {
            return;
        }
        Session session = of(request) == null ? authenticate(request) : of(request);
        if (session.clientCall().isEmpty()) {
            request.setAttribute(
                    SESSION,
                    session.of(client(
                            request::getHeader, () -> credentials(request), OriginAttribute.get(request), session)));
        }
    }

    private Session authenticate(HttpServletRequest request) {
        if ((isProbe(request) || SignInResource.serves(request)) && request.getHeader("Authorization") == null) {
            return sessions.ofProbe();
        }
        try {
            Session session = signIn(request);
            session.requireUser();
            return session;
        } catch (BrokerException e) {
            if (isServedAnonymously(request, e)) {
                return sessions.ofProbe();
            }
            throw e;
        }
    }

    /** A node that cannot check a health probe's credentials answers as if the probe had sent none. */
    static boolean isServedAnonymously(HttpServletRequest request, BrokerException refusal) {
        return refusal.reason() == Reason.NOT_LEADER && isProbe(request);
    }

    public RefusalCheck refusals() {
        return sessions.refusals();
    }

    private ClientInfo client(
            UnaryOperator<String> headers, Supplier<Credentials> credentials, RequestOrigin origin, Session session) {
        return Optional.ofNullable(headers.apply(ClientInfo.HEADER))
                .filter(header -> sessions.mayForward(credentials.get(), session))
                .flatMap(ClientInfo::fromHeader)
                .orElseGet(() -> sessions.clients()
                        .restClient(
                                origin.address(),
                                session.userName(),
                                Objects.toString(headers.apply("User-Agent"), "")));
    }

    /** Authenticates the caller without blocking a thread, before the request reaches the container. */
    public CompletableFuture<Void> authenticateEarly(EarlyRequest request, Executor executor) {
        if (request.getAttribute(SESSION) != null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Session> signedIn = sessions.signIn(credentials(request));
        return (signedIn.isDone() ? signedIn : signedIn.whenCompleteAsync((session, failure) -> {}, executor))
                .thenAccept(session -> {
                    session.requireUser();
                    request.setAttribute(SESSION, session);
                });
    }

    /** Returns the session for a request that bypasses the container. Unlike {@link #admit}, makes no cross-site check. */
    public CompletableFuture<Session> sessionOf(EarlyRequest request, Executor executor) {
        return authenticateEarly(request, executor)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? timedOut() : failure))
                .thenApply(signedIn -> {
                    Session session = (Session) request.getAttribute(SESSION);
                    return session.of(client(request::getHeader, () -> credentials(request), origin(request), session));
                });
    }

    private RequestOrigin origin(EarlyRequest request) {
        return RequestOrigin.of(sessions.proxies(), request.getRemoteAddress(), request::getHeaders);
    }

    public static Session of(HttpServletRequest request) {
        return (Session) request.getAttribute(SESSION);
    }

    /**
     * Rejects cross-site requests, to prevent cross-site request forgery. Without this check, any web site could make a
     * user's browser call this API, with the user's credentials and from inside the user's network.
     */
    private static void requireSameOrigin(HttpServletRequest request) {
        // Skip the check for a request that another node has forwarded. Its Origin names that node, which has already
        // checked it. A malicious site cannot exploit this exception, because browsers do not let it set the
        // Mq-Forwarded-By header.
        boolean isForwarded = request.getHeader(HttpForwarder.FORWARDED_BY) != null;
        if (isForwarded || !isFromOtherSite(request)) {
            return;
        }
        throw BrokerException.of(
                Reason.PERMISSION_DENIED,
                "a browser sent this request from a page of another site; send it from a program, or from a page of this node");
    }

    /**
     * Returns whether a browser sent the request from another site's page. Two headers are checked, because neither is
     * always present. Browsers send Sec-Fetch-Site only over TLS or on loopback, and may omit Origin on GET and HEAD.
     */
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
        // Also compare with the forwarded host, because a proxy may have rewritten the Host header.
        return authority != null
                && Stream.of(
                                request.getHeader("Host"),
                                request.getHeader("X-Forwarded-Host"),
                                OriginAttribute.get(request).host().orElse(null))
                        .anyMatch(authority::equalsIgnoreCase);
    }

    /**
     * Returns whether the request is a health probe. Uses the container's servlet mapping, because the same path can be
     * spelled in many ways.
     */
    private static boolean isProbe(HttpServletRequest request) {
        return isServersHealth(request)
                || (request.getServletPath().equals(BasePaths.API) && "/health".equals(request.getPathInfo()));
    }

    private static boolean isServersHealth(HttpServletRequest request) {
        return request.getServletPath().equals("/health");
    }

    /**
     * Returns whether the response must be reduced to UP or DOWN. Payara's {@code /health} report has details about the
     * node, so the full report requires permission to describe the cluster.
     */
    static boolean seesOnlyStatus(HttpServletRequest request) {
        return isServersHealth(request) && !of(request).cluster().isVisible();
    }

    private Session signIn(HttpServletRequest request) {
        CompletableFuture<Session> session = sessions.signIn(credentials(request));
        boolean isWaiting = !session.isDone();
        if (isWaiting && !permits.tryAcquire()) {
            throw BrokerException.of(Reason.BROKER_BUSY, "too many passwords are being checked; retry")
                    .retryAfter(BUSY_RETRY);
        }
        try {
            return session.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof BrokerException refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw timedOut();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw BrokerException.shuttingDown("retry on another node, or on this node after it restarts");
        } finally {
            if (isWaiting) {
                permits.release();
            }
        }
    }

    private static BrokerException timedOut() {
        return BrokerException.of(Reason.BROKER_BUSY, "the password check timed out; retry")
                .retryAfter(BUSY_RETRY);
    }

    private Credentials credentials(EarlyRequest request) {
        return credentials(
                request::getHeader, request.getClientCertificates(), origin(request), request::getConnectionId);
    }

    private Credentials credentials(HttpServletRequest request) {
        // Ignore client certificates on a stock server. It accepts those of every CA in its own trust store, not only
        // mq's.
        X509Certificate[] chain =
                StartupReport.hasLauncher() ? (X509Certificate[]) request.getAttribute(CERTIFICATES) : null;
        return credentials(
                request::getHeader,
                chain == null ? List.of() : List.of(chain),
                OriginAttribute.get(request),
                () -> request.getServletConnection().getConnectionId());
    }

    private Credentials credentials(
            UnaryOperator<String> headers,
            List<X509Certificate> chain,
            RequestOrigin origin,
            Supplier<String> connectionId) {
        Optional<String> authorization = Optional.ofNullable(headers.apply("Authorization"));
        return new Credentials(
                authorization,
                chain,
                origin.address(),
                Optional.ofNullable(headers.apply(ForwardedCaller.HEADER)),
                authorization
                        .filter(header -> !AuthorizationHeader.isBearer(header))
                        .map(header -> passwordsOf(connectionId.get()))
                        .orElseGet(ProvenPasswords::new));
    }

    private ProvenPasswords passwordsOf(String connectionId) {
        synchronized (connections) {
            ProvenPasswords passwords = connections.computeIfAbsent(connectionId, id -> new ProvenPasswords());
            if (connections.size() > CONNECTIONS_MAX) {
                connections.pollFirstEntry();
            }
            return passwords;
        }
    }
}
