package io.mq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import io.mq.cli.shell.Json;
import java.util.Optional;

/** Makes binary payloads readable. Only one thread may use a decoder at a time. */
public interface PayloadDecoder {

    PayloadDecoder NONE = message -> Optional.empty();

    /** Returns the payload as JSON, or empty if it is to be shown as it is. */
    Optional<JsonElement> decode(CliMessage message);

    default byte[] payloadOf(CliMessage message) {
        return decode(message)
                .map(json -> json.toString().getBytes(UTF_8))
                .orElse(message.content().payload());
    }

    /** Adds the member {@code decoded} and keeps {@code payload}, so that the result can still be published. */
    default Json toJson(CliMessage message) {
        Json json = message.toJson();
        decode(message).ifPresent(decoded -> json.members().add("decoded", decoded));
        return json;
    }

    default Json toRow(CliMessage message) {
        return message.toRow(payloadOf(message));
    }
}
