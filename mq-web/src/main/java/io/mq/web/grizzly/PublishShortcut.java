package io.mq.web.grizzly;

import io.mq.core.broker.Router;
import io.mq.core.broker.publish.Published;
import io.mq.core.cluster.Operation;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.web.console.SecurityHeaders;
import io.mq.web.filter.AnonymousAccess;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.problem.Problem;
import io.mq.web.problem.ProblemMappers;
import io.mq.web.representation.MessageJson.Acknowledged;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.http.util.HttpStatus;

/**
 * Serves {@linkplain PlainPublish plain publishes} in the launcher's HTTP listener, because the servlet container, CDI and
 * JAX-RS cost many times as much as the publish. The responses must equal those of {@code PublishResource}.
 *
 * <p>Thread-safe.
 */
public final class PublishShortcut implements Shortcut {

    private final Router router;
    private final HttpAuthenticator authenticator;
    private final AnonymousAccess anonymous;
    private volatile boolean isClosed;

    public PublishShortcut(Router router, HttpAuthenticator authenticator, AnonymousAccess anonymous) {
        this.anonymous = anonymous;
        this.router = router;
        this.authenticator = authenticator;
    }

    /** Leaves all further requests to the container. */
    public void close() {
        isClosed = true;
    }

    @Override
    public Optional<CompletableFuture<Reply>> tryServe(
            HttpRequestPacket request, Supplier<byte[]> body, Executor workers) {
        Optional<PlainPublish> plain = isClosed ? Optional.empty() : PlainPublish.find(request);
        if (plain.isEmpty() || !router.route(Operation.MESSAGES).isLeading()) {
            return Optional.empty();
        }
        byte[] bytes = body.get();
        return Optional.of(CompletableFuture.completedFuture(new GrizzlyRequest(request))
                .thenCompose(head -> {
                    anonymous.admit(head);
                    return authenticator.sessionOf(head, workers);
                })
                .thenCompose(session -> session.publisher().publish(plain.get().toRequest(bytes)))
                .exceptionallyCompose(authenticator.refusals()::fail)
                .handle(PublishShortcut::reply));
    }

    private static Reply reply(Published published, Throwable failure) {
        return response -> {
            SecurityHeaders.DEFAULTS.forEach(response::addHeader);
            if (failure != null) {
                return refuse(ProblemMappers.toBrokerException(Failures.cause(failure)), response);
            }
            response.setStatus(HttpStatus.CREATED_201);
            response.setContentType(MediaType.APPLICATION_JSON);
            return json(Acknowledged.of(published)).getBytes(StandardCharsets.UTF_8);
        };
    }

    private static byte[] refuse(BrokerException refusal, HttpResponsePacket response) {
        Problem problem = Problem.of(refusal);
        response.setStatus(problem.status());
        response.setContentType(Problem.MEDIA_TYPE);
        Problem.challenge(problem.status())
                .ifPresent(challenge -> response.setHeader(HttpHeaders.WWW_AUTHENTICATE, challenge));
        refusal.retryAfter()
                .ifPresent(delay -> response.setHeader(HttpHeaders.RETRY_AFTER, ProblemMappers.seconds(delay)));
        return problem.json();
    }

    /** No value needs escaping: {@link PlainPublish} restricts the topic's name, and the broker generates the others. */
    private static String json(Acknowledged ack) {
        String place = ack.scheduleId() == null
                ? "\"messageId\":\"" + ack.messageId() + "\",\"offset\":" + ack.offset() + ",\"partition\":"
                        + ack.partition()
                : "\"partition\":" + ack.partition() + ",\"scheduleId\":\"" + ack.scheduleId() + "\"";
        return (ack.duplicate() == null ? "{" : "{\"duplicate\":true,") + "\"durability\":\"" + ack.durability() + "\","
                + place + ",\"timestamp\":\"" + ack.timestamp() + "\",\"topic\":\"" + ack.topic() + "\"}";
    }
}
