package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.shell.ExitException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpCoreContext;

/**
 * Sends HTTP requests, each on a new connection, without following redirects. A request is repeated only if the node
 * refuses the token of a login.
 */
final class HttpTransport {

    private static final String VERSION =
            Objects.toString(HttpTransport.class.getPackage().getImplementationVersion(), "unpackaged");

    static final String USER_AGENT = "mq-cli/" + VERSION;

    /** The node that serves a request refuses a newer client, or confirms this header. 0.6.0 and older do neither. */
    private static final String VERSION_HEADER = "mq-client-version";

    /** The routes of {@code mq status} and {@code mq cluster}, which must also work during a rolling upgrade. */
    private static final Pattern FOR_ANY_VERSION = Pattern.compile("/(overview|cluster)([/?].*)?");

    private static final int CONNECT_MILLIS_MAX = 5000;

    /**
     * Request bodies above this size are sent with {@code Expect: 100-continue}, so that the node can reject the
     * request before the upload starts. Otherwise the node would close the connection during the upload, and the client
     * would never see the error response.
     */
    private static final int EXPECT_CONTINUE_THRESHOLD_BYTES = 64 << 10;

    private final Target target;
    private final int readTimeoutMillis;
    private SSLSocketFactory tls;

    record Response(int status, String body) {}

    HttpTransport(Target target, Duration timeout) {
        this.target = target;
        this.readTimeoutMillis = (int) timeout.toMillis();
    }

    /** @param body the JSON request body, or an empty string */
    Response send(String method, Route route, String body, Map<String, String> headers) {
        Response response = sendOnce(request(method, route, body, headers));
        if (response.status() != HttpStatus.SC_UNAUTHORIZED || target.login().isEmpty()) {
            return response;
        }
        target.login().get().renewRefused();
        return sendOnce(request(method, route, body, headers));
    }

    private Response sendOnce(ClassicHttpRequest request) {
        URI server = target.server();
        String outcomeWarning = request.getMethod().equals("GET") ? "" : ", but may have applied the change";
        try (Socket socket = new Socket(Proxy.NO_PROXY);
                DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(Http1Config.DEFAULT)) {
            connection.bind(connect(socket));
            ClassicHttpResponse response =
                    new HttpRequestExecutor().execute(request, connection, HttpCoreContext.create());
            if (needsConfirmation(request, response.getCode())
                    && request.containsHeader(VERSION_HEADER)
                    && !response.containsHeader(VERSION_HEADER)) {
                throw ExitException.failed(
                        "this command needs mq %s or newer, but %s runs 0.6.0 or older%s; upgrade all nodes first, or use the command line of their version. If they are upgraded, check that --server is an mq node, and that no proxy drops the header %s"
                                .formatted(VERSION, server, outcomeWarning.replace(", but", ", and"), VERSION_HEADER));
            }
            return new Response(
                    response.getCode(),
                    response.getEntity() == null
                            ? ""
                            : EntityUtils.toString(response.getEntity(), UTF_8, Integer.MAX_VALUE));
        } catch (SSLException e) {
            String failure = "the TLS connection to %s failed: %s; ".formatted(server, e.getMessage());
            throw e.getCause() instanceof CertificateException
                    ? ExitException.failed(
                            failure
                                    + "use --ca to specify the CA that signed the node's certificate, and a host name from that certificate")
                    : new UnavailableException(
                            failure + "retry if the node is still starting, or check that it uses TLS on this port");
        } catch (SocketTimeoutException e) {
            throw new UnavailableException("%s did not respond in time%s".formatted(server, outcomeWarning));
        } catch (IOException | HttpException e) {
            // Omit the exception's message, which may contain raw bytes from another protocol.
            throw new UnavailableException(
                    "%s sent no valid HTTP response%s; check that the node is still running, and that --server is its HTTP address, with https:// if it uses TLS"
                            .formatted(server, outcomeWarning));
        }
    }

    /** Other errors can precede the node's check. Only a node that lacks the sign-in route demands credentials for it. */
    private static boolean needsConfirmation(ClassicHttpRequest request, int status) {
        return status < HttpStatus.SC_REDIRECTION
                || (status == HttpStatus.SC_UNAUTHORIZED && request.getPath().endsWith("/api/v1/access/sign-in"));
    }

    private ClassicHttpRequest request(String method, Route route, String body, Map<String, String> headers) {
        ClassicHttpRequest request =
                new BasicClassicHttpRequest(method, target.server().getRawPath() + "/api/v1" + route.text());
        request.addHeader("Host", target.server().getRawAuthority());
        headers.forEach(request::addHeader);
        request.addHeader("User-Agent", USER_AGENT);
        if (!FOR_ANY_VERSION.matcher(route.text()).matches()) {
            request.addHeader(VERSION_HEADER, VERSION);
        }
        target.credentials().ifPresent(who -> request.addHeader("Authorization", who.authorization()));
        if (!method.equals("GET")) {
            byte[] bytes = body.getBytes(UTF_8);
            request.addHeader("Content-Type", "application/json");
            request.addHeader("Content-Length", bytes.length);
            if (bytes.length > EXPECT_CONTINUE_THRESHOLD_BYTES) {
                request.addHeader("Expect", "100-continue");
            }
            request.setEntity(new ByteArrayEntity(bytes, ContentType.APPLICATION_JSON));
        }
        return request;
    }

    private Socket connect(Socket socket) throws IOException {
        URI server = target.server();
        boolean hasTls = Target.hasTls(server);
        if (hasTls && tls == null) {
            tls = target.authorities()
                    .map(pem -> TrustedAuthorities.context(pem).getSocketFactory())
                    .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        }
        int defaultPort = hasTls ? 443 : 80;
        int port = server.getPort() < 0 ? defaultPort : server.getPort();
        try {
            socket.connect(
                    new InetSocketAddress(server.getHost(), port), Math.min(CONNECT_MILLIS_MAX, readTimeoutMillis));
        } catch (IOException e) {
            throw new UnavailableException(server
                    + " is unreachable; start a node with 'mq server', or specify another address with --server");
        }
        socket.setSoTimeout(readTimeoutMillis);
        socket.setTcpNoDelay(true);
        if (!hasTls) {
            return socket;
        }
        SSLSocket secure = (SSLSocket) tls.createSocket(socket, server.getHost(), port, true);
        SSLParameters parameters = secure.getSSLParameters();
        // Enable host name verification, which a plain SSLSocket does not perform by default.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }
}
