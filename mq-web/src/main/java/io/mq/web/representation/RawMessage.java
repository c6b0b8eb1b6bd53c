package io.mq.web.representation;

import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.broker.fetch.Fetched;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/** Represents a message as an HTTP response, with the payload as the body and everything else in headers. */
public final class RawMessage {

    private RawMessage() {}

    public static Response.ResponseBuilder head(Fetched fetched, Fetched.Message message) {
        Response.ResponseBuilder response = Response.ok()
                .type(MediaType.APPLICATION_OCTET_STREAM)
                .header("Mq-Message-Id", fetched.messageId(message))
                .header("Mq-Offset", message.offset())
                .header("Mq-Timestamp", message.appendTime())
                .header("Mq-Headers", query(message.record(), true));
        String rawHeaders = query(message.record(), false);
        if (!rawHeaders.isEmpty()) {
            response.header("Mq-Raw-Headers", rawHeaders);
        }
        if (message.record().isTombstone()) {
            response.header("Mq-Tombstone", true);
        }
        message.record().createTimeMillis().ifPresent(millis -> response.header("Mq-Create-Time-Millis", millis));
        message.record().key().ifPresent(key -> response.header("Mq-Key", Encoding.BASE64.encode(key)));
        return response;
    }

    private static String query(Record record, boolean isText) {
        return record.headers().stream()
                .filter(header -> header.isText() == isText)
                .map(RawMessage::encoded)
                .collect(Collectors.joining("&"));
    }

    /** URL-encodes a message header, because it may contain characters that HTTP headers do not allow. */
    private static String encoded(Header header) {
        String name = URLEncoder.encode(header.name(), StandardCharsets.UTF_8);
        String value = header.isText() ? header.value() : HeaderLists.base64Of(header);
        return value == null ? name : name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
