package io.mq.web.request;

import jakarta.annotation.Priority;
import jakarta.ws.rs.NotSupportedException;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.UriBuilder;
import jakarta.ws.rs.ext.Provider;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Checks and normalizes a request's headers and query parameter names before resource matching. */
@Provider
@PreMatching
@Priority(Priorities.HEADER_DECORATOR)
public class RequestHead implements ContainerRequestFilter {

    /** The request property with the query parameter names as the client spelled them, including duplicates. */
    static final String NAMES = "io.mq.web.parameter-names";

    /**
     * The media type of error responses. It is removed from the Accept header, because some clients list only this type
     * when they expect no body on success. JAX-RS would reject such requests as not acceptable.
     */
    private static final String ERRORS = "application/problem+json";

    @Override
    public void filter(ContainerRequestContext request) {
        URI uri = request.getUriInfo().getRequestUri();
        List<String> parameters = uri.getRawQuery() == null
                ? List.of()
                : Arrays.stream(uri.getRawQuery().split("&"))
                        .filter(parameter -> !parameter.isEmpty())
                        .toList();
        request.setProperty(NAMES, parameters.stream().map(RequestHead::name).toList());
        String query = parameters.stream().map(RequestHead::declared).collect(Collectors.joining("&"));
        if (!parameters.isEmpty() && !query.equals(uri.getRawQuery())) {
            request.setRequestUri(UriBuilder.fromUri(uri).replaceQuery(query).build());
        }
        requireReadableBody(request);
        normalizeAccept(request);
    }

    private static int endOfName(String parameter) {
        int end = parameter.indexOf('=');
        return end < 0 ? parameter.length() : end;
    }

    private static String name(String parameter) {
        return URLDecoder.decode(parameter.substring(0, endOfName(parameter)), StandardCharsets.UTF_8);
    }

    private static String declared(String parameter) {
        String name = name(parameter);
        String declared = Names.declared(name);
        return declared.equals(name) ? parameter : declared + parameter.substring(endOfName(parameter));
    }

    private static void requireReadableBody(ContainerRequestContext request) {
        String coding = request.getHeaderString(HttpHeaders.CONTENT_ENCODING);
        if (coding != null && !coding.equalsIgnoreCase("identity") && request.hasEntity()) {
            throw new NotSupportedException(
                    "Content-Encoding %s is not supported; send the body uncompressed".formatted(Field.quoted(coding)));
        }
        if (request.getMediaType() == null) {
            // Default to application/octet-stream (RFC 9110, 8.3). Otherwise JAX-RS would match a request with no
            // Content-Type and no body against any media type.
            request.getHeaders().putSingle(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_OCTET_STREAM);
        }
    }

    /**
     * Normalizes the Accept header: converts the media types to lower case and drops all parameters except {@code q}. A
     * malformed header is removed.
     *
     * <p>This is needed because JAX-RS uses the accepted type verbatim as the response's type. It would find no writer
     * for {@code APPLICATION/JSON}, and would declare whichever charset the client named.
     */
    private static void normalizeAccept(ContainerRequestContext request) {
        String accept = "";
        try {
            accept = request.getAcceptableMediaTypes().stream()
                    .map(RequestHead::simplified)
                    .filter(type -> !type.startsWith(ERRORS))
                    .collect(Collectors.joining(","));
        } catch (ProcessingException | IllegalArgumentException e) {
            // A malformed Accept header is ignored.
        }
        if (accept.isEmpty()) {
            request.getHeaders().remove(HttpHeaders.ACCEPT);
        } else {
            request.getHeaders().putSingle(HttpHeaders.ACCEPT, accept);
        }
    }

    private static String simplified(MediaType type) {
        String weight = type.getParameters().get("q");
        return (type.getType() + "/" + type.getSubtype()).toLowerCase(Locale.ROOT)
                + (weight == null ? "" : ";q=" + weight);
    }
}
