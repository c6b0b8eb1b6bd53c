package io.mq.web.grizzly;

import io.mq.core.error.BrokerException;
import io.mq.web.problem.Problem;
import java.io.IOException;
import org.glassfish.grizzly.http.server.HttpHandler;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.server.Response;

/** Responds with 503 while the application stops. Grizzly would otherwise report an internal error, and later 404. */
public final class ShutdownHttpHandler extends HttpHandler {

    private static final String RETRY_AFTER_SECONDS = "1";

    /** Created in advance, because a stopped application cannot load classes. */
    private final Problem problem =
            Problem.of(BrokerException.shuttingDown("retry on another node, or on this node after it restarts"));

    private final byte[] body = problem.json();

    @Override
    public void service(Request request, Response response) throws IOException {
        response.setStatus(problem.status());
        response.setContentType(Problem.MEDIA_TYPE);
        response.setHeader("Retry-After", RETRY_AFTER_SECONDS);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
