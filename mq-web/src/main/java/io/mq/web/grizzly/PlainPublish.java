package io.mq.web.grizzly;

import io.mq.batch.Record;
import io.mq.core.broker.Version;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.web.filter.FrontFilter;
import io.mq.web.representation.MessageJson.PublishMessage;
import io.mq.web.request.BasePaths;
import io.mq.web.request.IdempotencyKey;
import io.mq.web.request.JsonBody;
import jakarta.ws.rs.core.MediaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.Method;
import org.glassfish.grizzly.http.util.Header;

/**
 * The head of a publish request that needs no decoding, content negotiation or cross-site check.
 *
 * @param key the key of a raw message
 */
record PlainPublish(String topic, boolean isJson, Optional<String> key, List<String> idempotencyKeys) {

    private static final Pattern PATH = Pattern.compile(BasePaths.API + "/topics/(\\w[\\w.-]*)/messages");
    private static final Pattern KEY_QUERY = Pattern.compile("key=[\\w.:-]+");

    private static final Set<String> JSON_TYPES = withCharsets(MediaType.APPLICATION_JSON);
    private static final Set<String> RAW_TYPES = withCharsets(
            MediaType.APPLICATION_OCTET_STREAM, MediaType.TEXT_PLAIN, MediaType.APPLICATION_FORM_URLENCODED);

    /** The headers that only the container and {@link FrontFilter} handle. The first three come from browsers. */
    private static final List<String> SPECIAL_HEADERS = List.of(
            "Origin", "Sec-Fetch-Site", "X-Requested-With", "Content-Encoding", "Expect", Version.CLIENT_HEADER);

    private static Set<String> withCharsets(String... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(type, type + ";charset=utf-8", type + "; charset=utf-8"))
                .collect(Collectors.toUnmodifiableSet());
    }

    static Optional<PlainPublish> find(HttpRequestPacket request) {
        if (request.getMethod() != Method.POST) {
            return Optional.empty();
        }
        Matcher path = PATH.matcher(request.getRequestURI());
        if (!path.matches() || hasSpecialHeader(request) || !acceptsJson(request.getHeader(Header.Accept))) {
            return Optional.empty();
        }
        Iterator<String> types = request.getHeaders().values(Header.ContentType).iterator();
        String type = types.hasNext() ? types.next().toLowerCase(Locale.ROOT) : MediaType.APPLICATION_OCTET_STREAM;
        String query = request.getQueryString();
        boolean isJson = JSON_TYPES.contains(type) && query == null;
        boolean isRaw = RAW_TYPES.contains(type)
                && (query == null || KEY_QUERY.matcher(query).matches());
        if (types.hasNext() || !(isJson || isRaw)) {
            return Optional.empty();
        }
        return Optional.of(new PlainPublish(
                path.group(1),
                isJson,
                Optional.ofNullable(query).map(key -> key.substring("key=".length())),
                request.containsHeader(IdempotencyKey.HEADER)
                        ? new GrizzlyRequest(request).getHeaders(IdempotencyKey.HEADER)
                        : List.of()));
    }

    private static boolean hasSpecialHeader(HttpRequestPacket request) {
        for (String name : SPECIAL_HEADERS) {
            if (request.containsHeader(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean acceptsJson(String accept) {
        return accept == null
                || accept.equals(MediaType.WILDCARD)
                || accept.equals(MediaType.APPLICATION_JSON)
                || accept.startsWith(MediaType.APPLICATION_JSON + ",");
    }

    /** @throws BrokerException if a JSON body or the idempotency key is invalid */
    PublishRequest toRequest(byte[] body) {
        Optional<DeduplicationId> id = IdempotencyKey.parse(idempotencyKeys);
        if (isJson) {
            return JsonBody.read(PublishMessage.class, body, MediaType.APPLICATION_JSON_TYPE)
                    .toRequest(topic, id);
        }
        Record message = new Record(key.map(StandardCharsets.UTF_8::encode), ByteBuffer.wrap(body), List.of());
        return new PublishRequest(topic, OptionalInt.empty(), message, false, Optional.empty(), Due.NOW, id);
    }
}
