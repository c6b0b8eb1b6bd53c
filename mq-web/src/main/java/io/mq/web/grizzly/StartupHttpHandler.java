package io.mq.web.grizzly;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.glassfish.grizzly.http.server.HttpHandler;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.server.Response;
import org.glassfish.grizzly.http.util.HttpStatus;

/**
 * Responds with 503 until mq is deployed. Payara would otherwise respond with 404, and later with an empty 500.
 *
 * <p>The launcher loads this class by name before the deployment, so it cannot use mq's libraries.
 */
public final class StartupHttpHandler extends HttpHandler {

    private static final byte[] PROBLEM = """
            {"detail":"this node is starting; retry later, or on another node","metadata":{},\
            "reason":"SERVICE_UNAVAILABLE","status":503,"title":"Service unavailable",\
            "type":"urn:mq:problem:SERVICE_UNAVAILABLE"}""".getBytes(StandardCharsets.UTF_8);

    private StartupHttpHandler() {}

    /** Takes over all requests, and returns the action that hands them back to the container. */
    public static Runnable install() {
        HttpServerFilter server = PayaraListener.filters().get(0);
        HttpHandler container = server.getHttpHandler();
        server.setHttpHandler(new StartupHttpHandler());
        return () -> server.setHttpHandler(container);
    }

    @Override
    public void service(Request request, Response response) throws IOException {
        response.setStatus(HttpStatus.SERVICE_UNAVAILABLE_503);
        response.setContentType("application/problem+json");
        response.setHeader("Retry-After", "1");
        response.setContentLength(PROBLEM.length);
        response.getOutputStream().write(PROBLEM);
    }
}
