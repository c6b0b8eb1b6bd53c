package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.mq.batch.HeaderLists;
import io.mq.batch.MessageLine;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.InputMessage;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.Spelling;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads a {@link MessageLine} with the CLI's defaults and advice. */
final class MqJson {

    private MqJson() {}

    /** Returns whether the object is a list of messages. The lines of a backup that are not messages count as empty lists. */
    static boolean isPage(Json json) {
        return json.has("mqBackup")
                || (json.members().get("messages") instanceof JsonArray all
                        && !json.has("payload")
                        && all.asList().stream().allMatch(JsonElement::isJsonObject));
    }

    /** @param given the value of {@code --encoding} */
    static InputMessage read(Json json, Optional<Encoding> given, Consumer<String> warnings) {
        List<Header> flatHeaders = null;
        if (json.members().get("headers") instanceof JsonArray) {
            flatHeaders = KcatJson.headers(json, UTF_8);
            json.with("headers", HeaderLists.textOf(flatHeaders));
        }
        MessageLine line = new MessageLine(membersOf(json, MessageLine.OBJECT_MEMBERS), given.map(Encoding::name));
        line.findUnknownMember().ifPresent(name -> {
            throw new IllegalArgumentException("unknown message field '%s'; %s"
                    .formatted(
                            PlainText.preview(name.getBytes(UTF_8), 100),
                            Spelling.advice(name, MessageLine.MEMBERS, JsonObjects.PLAIN_INPUT_HINT)));
        });
        if (line.mayHaveLostBytes()) {
            String loss = "U+FFFD may stand for bytes that an export with encoding=utf8 has lost";
            if (given.isEmpty()) {
                throw new IllegalArgumentException(loss + "; export as base64, or accept it with --encoding utf8");
            }
            warnings.accept(loss);
        }
        String encoding = line.encoding().orElseGet(() -> unstatedEncoding(json, line.isFromRest(), warnings));
        Record record = line.record(encoding);
        if (flatHeaders != null) {
            record = record.withHeaders(flatHeaders);
        }
        if (!line.isExport()) {
            InputFormat.requireValidExpiry(record.headers());
        }
        Optional<Duration> ttl = line.ttl();
        if (ttl.isPresent()) {
            if (ttl.get().isZero()) {
                throw new IllegalArgumentException("ttl must be at least 1ms");
            }
            record = record.with(List.of(
                    new Header(Record.TTL_HEADER, Long.toString(ttl.get().toMillis()))));
        }
        return new InputMessage(Content.of(record), line.partition(), line.dueAt());
    }

    private static Map<String, Object> membersOf(Json json, Set<String> objects) {
        Map<String, Object> members = new LinkedHashMap<>();
        json.members().asMap().forEach((name, value) -> {
            if (value.isJsonObject() && objects.contains(name)) {
                members.put(name, membersOf(json.object(name), Set.of()));
            } else if (value instanceof JsonArray entries
                    && !objects.isEmpty()
                    && name.equals(MessageLine.HEADER_LIST)) {
                members.put(
                        name,
                        entries.asList().stream()
                                .map(entry -> entry instanceof JsonObject object
                                        ? membersOf(new Json(object), Set.of())
                                        : entry)
                                .toList());
            } else if (value instanceof JsonPrimitive text && text.isString()) {
                members.put(name, text.getAsString());
            } else {
                members.put(name, json.find(name).map(MessageLine.Literal::new).orElse(null));
            }
        });
        return members;
    }

    /** The REST API of 0.3.0 and earlier does not state the encoding. The CLI states it unless it is UTF-8. */
    private static String unstatedEncoding(Json json, boolean isRest, Consumer<String> warnings) {
        if (isRest) {
            if (!isBase64(json)) {
                throw new IllegalArgumentException(
                        "this REST export states no encoding and is not base64; if it is text, add --encoding utf8");
            }
            warnings.accept(
                    "this REST export states no encoding, so it is read as base64, the REST default; use --encoding to choose");
            return MessageLine.BASE64;
        }
        // The CLI always prints the topic, so this may be a REST export from which members were removed.
        if (json.has("offset") && !json.has("topic") && !json.text("payload").isEmpty() && isBase64(json)) {
            warnings.accept(
                    "the payload is read as text, but may be base64 from a REST export; use --encoding to choose");
        }
        return MessageLine.UTF8;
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
}
