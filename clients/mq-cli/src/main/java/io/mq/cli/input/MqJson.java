package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.InputMessage;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.Spelling;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A message in mq's own JSON: written by hand, printed by the CLI, or returned by the REST API. */
final class MqJson {

    /** The members that a hand-written message may have. Only the first five are used. The rest may be left over from an export. */
    private static final List<String> MEMBERS = List.of(
            "payload",
            "key",
            "headers",
            "encoding",
            "partition",
            "topic",
            "offset",
            "timestamp",
            "attempt",
            "attempts",
            "cause",
            "reason");

    /** Members that only the REST API writes. Its default encoding is base64, whereas the CLI's is UTF-8. */
    private static final List<String> REST_MEMBERS = List.of("messageId", "explanation", "payloadBytes");

    private MqJson() {}

    /** Returns whether the object is a list of messages. The first line of a backup counts as an empty list. */
    static boolean isPage(Json json) {
        return json.has("mqBackup")
                || (json.members().get("messages") instanceof JsonArray all
                        && !json.has("payload")
                        && all.asList().stream().allMatch(JsonElement::isJsonObject));
    }

    /** @param given the value of {@code --encoding} */
    static InputMessage read(Json json, Optional<Encoding> given, Consumer<String> warnings) {
        boolean isExport = json.has("payload")
                && json.has("headers")
                && ((json.has("offset") && json.has("timestamp")) || json.has("scheduleId"));
        boolean isRest = isExport && REST_MEMBERS.stream().anyMatch(json::has);
        requireWhole(json);
        // Exports gain members from release to release, and have no typing mistakes.
        if (!isExport) {
            requireKnownMembers(json);
        }
        Encoding encoding = json.find("encoding")
                .map(Encoding::named)
                .or(() -> given)
                .orElseGet(() -> unstatedEncoding(json, isRest, warnings));
        if (isRest && encoding == Encoding.UTF8 && (json.text("key") + json.text("payload")).contains("\ufffd")) {
            String loss = "U+FFFD may stand for bytes that an export with encoding=utf8 has lost";
            if (given.isEmpty()) {
                throw new IllegalArgumentException(loss + "; export as base64, or accept it with --encoding utf8");
            }
            warnings.accept(loss);
        }
        if (json.members().get("headers") instanceof JsonArray) {
            json.with("headers", KcatJson.headers(json, UnaryOperator.identity(), warnings));
        }
        // An exported message's partition is that of its source topic, and may not exist in the target.
        return new InputMessage(
                Content.of(json, encoding), isExport || json.has("offset") ? Optional.empty() : partition(json));
    }

    private static void requireWhole(Json json) {
        if (json.object("error").has("detail") && !json.has("payload")) {
            throw new IllegalArgumentException("the export failed here (%s); export again, or remove this line"
                    .formatted(json.object("error").text("detail")));
        }
        if (json.text("truncated").equals("true")) {
            throw new IllegalArgumentException("the payload is truncated; export it again without 'truncate'");
        }
        if (json.has("offset")
                && json.object("headers").has("mq.damaged")
                && json.text("payload").isEmpty()) {
            throw new IllegalArgumentException(
                    "the message was damaged on disk, so the export lacks its content; remove it");
        }
    }

    private static void requireKnownMembers(Json json) {
        for (String name : json.names()) {
            if (!MEMBERS.contains(name)) {
                throw new IllegalArgumentException("unknown message field '%s'; %s"
                        .formatted(
                                PlainText.preview(name.getBytes(UTF_8), 100),
                                Spelling.advice(name, MEMBERS, JsonObjects.PLAIN_INPUT_HINT)));
            }
        }
        if (!json.has("payload") && !json.has("key") && !json.has("headers")) {
            throw new IllegalArgumentException("\"payload\" is missing; " + JsonObjects.PLAIN_INPUT_HINT);
        }
    }

    /** The REST API of 0.3.0 and earlier does not state the encoding. The CLI states it unless it is UTF-8. */
    private static Encoding unstatedEncoding(Json json, boolean isRest, Consumer<String> warnings) {
        if (isRest) {
            if (!isBase64(json)) {
                throw new IllegalArgumentException(
                        "this REST export states no encoding and is not base64; if it is text, add --encoding utf8");
            }
            warnings.accept(
                    "this REST export states no encoding, so it is read as base64, the REST default; use --encoding to choose");
            return Encoding.BASE64;
        }
        // The CLI always prints the topic, so this may be a REST export from which members were removed.
        if (json.has("offset") && !json.has("topic") && !json.text("payload").isEmpty() && isBase64(json)) {
            warnings.accept(
                    "the payload is read as text, but may be base64 from a REST export; use --encoding to choose");
        }
        return Encoding.UTF8;
    }

    /** Returns whether key and payload are base64 exactly as a node writes it. */
    private static boolean isBase64(Json json) {
        try {
            return Stream.of(json.text("key"), json.text("payload"))
                    .allMatch(text -> Base64.getEncoder()
                            .encodeToString(Base64.getDecoder().decode(text))
                            .equals(text));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static Optional<Integer> partition(Json json) {
        if (json.has("partition") && !json.text("partition").matches("\\d{1,9}")) {
            throw new IllegalArgumentException("\"partition\" must be a non-negative integer");
        }
        return json.find("partition").map(Integer::valueOf);
    }
}
