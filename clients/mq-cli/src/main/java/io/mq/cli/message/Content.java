package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The key, payload and headers of a message. The arrays are not copied and must not be modified. */
@SuppressWarnings("ArrayRecordComponent")
public record Content(Optional<byte[]> key, byte[] payload, Map<String, String> headers) {

    /**
     * Reads the members {@code key}, {@code payload} and {@code headers} from a JSON object.
     *
     * @throws IllegalArgumentException if a member is malformed
     */
    public static Content of(Json json, Encoding defaultEncoding) {
        Encoding encoding = json.find("encoding").map(Encoding::named).orElse(defaultEncoding);
        return new Content(
                json.find("key").map(encoding::decode), encoding.decode(json.text("payload")), headersOf(json));
    }

    /** @throws IllegalArgumentException if the member {@code headers} is not an object */
    public static Map<String, String> headersOf(Json json) {
        if (json.has("headers") && !json.members().get("headers").isJsonObject()) {
            throw new IllegalArgumentException("\"headers\" is not an object such as {\"source\": \"web\"}");
        }
        Json given = json.object("headers");
        Map<String, String> headers = new LinkedHashMap<>();
        given.names().forEach(name -> headers.put(name, given.text(name)));
        return headers;
    }

    /**
     * Adds key, payload and headers to a JSON object. Key and payload are written as text if both are valid UTF-8, and
     * as base64 otherwise.
     */
    public Json addTo(Json json) {
        Optional<String> payloadText = PlainText.decode(payload);
        Optional<String> keyText = key.flatMap(PlainText::decode);
        if (payloadText.isEmpty() || keyText.isPresent() != key.isPresent()) {
            return addAsBase64To(json);
        }
        return json.with("key", keyText.orElse(null))
                .with("payload", payloadText.get())
                .with("headers", headers);
    }

    public Json addAsBase64To(Json json) {
        Base64.Encoder base64 = Base64.getEncoder();
        return json.with("key", key.map(base64::encodeToString).orElse(null))
                .with("payload", base64.encodeToString(payload))
                .with("headers", headers)
                .with("encoding", "base64");
    }
}
