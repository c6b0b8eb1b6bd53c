package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonArray;
import io.mq.cli.message.InputMessage;
import io.mq.cli.message.InputPlace;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Lines;
import io.mq.cli.shell.PlainText;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads JSON input, and recognizes by the members of each object which tool wrote it. */
final class JsonMessages {

    private final JsonObjects objects;
    private final InputFormat format;
    private final Consumer<String> warnings;
    private long count;
    private InputPlace place = InputPlace.ofLine(0);

    JsonMessages(Lines in, InputFormat format, BiConsumer<String, InputPlace> warnings) {
        this.objects = new JsonObjects(in);
        this.format = format;
        this.warnings = text -> warnings.accept(text, place);
    }

    void forEach(BiConsumer<InputMessage, InputPlace> action) {
        for (byte[] bytes = nextObject(); bytes != null; bytes = nextObject()) {
            Optional<String> text = PlainText.decode(bytes);
            Json json = Json.parse(text.isPresent() ? text.get() : new String(bytes, ISO_8859_1))
                    .orElseThrow(() -> nextPlace(false)
                            .failure("the object is not valid JSON, or has an unpaired surrogate; "
                                    + JsonObjects.PLAIN_INPUT_HINT));
            if (json.text("mqBackup").equals("scheduled")) {
                json = json.object("message").with("dueAt", json.text("dueAt"));
            }
            boolean isPage = MqJson.isPage(json);
            for (Json message : isPage ? json.objects("messages") : List.of(json)) {
                place = nextPlace(isPage);
                count++;
                action.accept(format.withOptions(read(message, text.isPresent())), place);
            }
            if (isPage && json.members().get("messages") instanceof JsonArray all && all.isEmpty()) {
                // This may also be a document of the user's that happens to have such a member.
                place = nextPlace(false);
                warnings.accept(
                        "an object with an empty list of \"messages\" is skipped; " + JsonObjects.PLAIN_INPUT_HINT);
            }
            if (isPage && (json.has("nextPageToken") || json.number("remaining") > 0)) {
                warnings.accept("this is one page of a longer list; mq does not fetch the other pages");
            }
        }
    }

    private byte[] nextObject() {
        try {
            return objects.next();
        } catch (Lines.TooLongException e) {
            throw nextPlace(false).failure(format.sizeError());
        }
    }

    private InputPlace nextPlace(boolean isInPage) {
        boolean mayShareLine = isInPage || objects.hadArray() || objects.startLine() == place.line();
        return new InputPlace(objects.startLine(), mayShareLine ? count + 1 : 0);
    }

    private InputMessage read(Json json, boolean isUtf8) {
        try {
            if (KcatJson.matches(json)) {
                return new InputMessage(KcatJson.read(json, isUtf8, format.encodingOrUtf8()), Optional.empty());
            }
            if (!isUtf8) {
                throw new IllegalArgumentException(
                        "the JSON is not UTF-8; convert it, as with 'iconv -f CP1252 -t UTF-8'");
            }
            if (CloudEventJson.matches(json)) {
                return new InputMessage(CloudEventJson.read(json), Optional.empty());
            }
            if (RabbitJson.matches(json)) {
                return new InputMessage(RabbitJson.read(json), Optional.empty());
            }
            return MqJson.read(json, format.encoding(), warnings);
        } catch (IllegalArgumentException e) {
            throw place.failure(e.getMessage());
        }
    }
}
