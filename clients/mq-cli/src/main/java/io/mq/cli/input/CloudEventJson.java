package io.mq.cli.input;

import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.shell.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An event in the JSON format of CloudEvents 1.0. As in binary content mode on Kafka, the data becomes the payload, and the attributes
 * become headers.
 */
final class CloudEventJson {

    private static final Set<String> DATA_MEMBERS = Set.of("data", "data_base64", "datacontenttype");

    private CloudEventJson() {}

    static boolean matches(Json json) {
        return json.has("specversion");
    }

    static Content read(Json json) {
        if (!json.text("specversion").startsWith("1.")) {
            throw new IllegalArgumentException("only CloudEvents with \"specversion\": \"1.0\" are supported");
        }
        for (String name : List.of("id", "source", "type")) {
            if (json.text(name).isEmpty()) {
                throw new IllegalArgumentException("a CloudEvent needs \"%s\"".formatted(name));
            }
        }
        Map<String, String> headers = new LinkedHashMap<>();
        for (String name : json.names()) {
            if (json.has(name) && !DATA_MEMBERS.contains(name)) {
                headers.put("ce_" + name, json.text(name));
            }
        }
        boolean hasData = json.names().contains("data") && !json.has("data_base64");
        String type = json.find("datacontenttype").orElse(hasData ? "application/json" : "");
        if (!type.isEmpty()) {
            headers.put("content-type", type);
        }
        return new Content(
                json.find("partitionkey").map(Encoding.UTF8::decode),
                hasData ? data(json, type) : binaryData(json),
                headers);
    }

    /** With a JSON content type, a string keeps its quotes (section 3.1.2 of the format). */
    private static byte[] data(Json json, String type) {
        boolean isJson = type.matches("(?i)[^/;]+/([^;]*\\+)?json\\s*(;.*)?");
        return Encoding.UTF8.decode(isJson ? json.members().get("data").toString() : json.text("data"));
    }

    private static byte[] binaryData(Json json) {
        if (json.has("data")) {
            throw new IllegalArgumentException("a CloudEvent has either \"data\" or \"data_base64\", not both");
        }
        return Encoding.BASE64.decode(json.text("data_base64"));
    }
}
