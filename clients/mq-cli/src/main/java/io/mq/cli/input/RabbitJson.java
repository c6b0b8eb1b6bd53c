package io.mq.cli.input;

import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.shell.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message from {@code POST /api/queues/VHOST/NAME/get} of RabbitMQ's management API. The routing key does not become the
 * key: it is often the same for a whole queue, and a queue group delivers the messages of one key one at a time.
 */
final class RabbitJson {

    private RabbitJson() {}

    static boolean matches(Json json) {
        return json.has("payload_encoding") || json.has("payload_bytes");
    }

    static Content read(Json json) {
        // RabbitMQ writes empty properties and headers as [], which Json reads as an empty object.
        Json properties = json.object("properties");
        Map<String, String> headers = new LinkedHashMap<>();
        for (String name : List.of("exchange", "routing_key")) {
            json.find(name).filter(value -> !value.isEmpty()).ifPresent(value -> headers.put("amqp." + name, value));
        }
        for (String name : properties.names()) {
            if (!name.equals("headers")) {
                headers.put(name.equals("content_type") ? "content-type" : "amqp." + name, properties.text(name));
            }
        }
        Json own = properties.object("headers");
        own.names().forEach(name -> headers.put(name, own.text(name)));
        return new Content(Optional.empty(), payload(json), headers);
    }

    private static byte[] payload(Json json) {
        if (!json.has("payload")) {
            throw new IllegalArgumentException("\"payload\" is missing");
        }
        String encoding = json.text("payload_encoding");
        if (!encoding.matches("(?i)string|base64")) {
            throw new IllegalArgumentException("\"payload_encoding\" must be string or base64");
        }
        byte[] payload =
                (encoding.equalsIgnoreCase("string") ? Encoding.UTF8 : Encoding.BASE64).decode(json.text("payload"));
        if (payload.length < json.number("payload_bytes")) {
            throw new IllegalArgumentException(
                    "the payload has only %s of %s bytes; get it again without \"truncate\", or remove \"payload_bytes\" if you edited it"
                            .formatted(payload.length, json.number("payload_bytes")));
        }
        return payload;
    }
}
