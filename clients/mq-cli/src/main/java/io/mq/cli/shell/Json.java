package io.mq.cli.shell;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A JSON object. Missing members are read as empty or 0, because nodes omit members that have no value. */
public record Json(JsonObject members) {

    public static Json empty() {
        return new Json(new JsonObject());
    }

    public static Json of(String name, Object value) {
        return empty().with(name, value);
    }

    /** Parses the text, or returns empty if it is not exactly one JSON object. */
    public static Optional<Json> parse(String text) {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        try {
            return JsonParser.parseReader(reader) instanceof JsonObject object
                            && reader.peek() == JsonToken.END_DOCUMENT
                    ? Optional.of(new Json(object))
                    : Optional.empty();
        } catch (JsonParseException | IOException e) {
            return Optional.empty();
        }
    }

    /** Sets a member, or removes it if the value is null. Modifies and returns this object. */
    public Json with(String name, Object value) {
        if (value == null) {
            members.remove(name);
        } else {
            members.add(name, element(value));
        }
        return this;
    }

    private static JsonElement element(Object value) {
        return switch (value) {
            case Json json -> json.members;
            case Map<?, ?> map -> {
                Json object = empty();
                map.forEach((name, member) -> object.with(name.toString(), member));
                yield object.members;
            }
            case Collection<?> items -> {
                JsonArray array = new JsonArray();
                items.forEach(item -> array.add(element(item)));
                yield array;
            }
            case Number number -> new JsonPrimitive(number);
            case Boolean truth -> new JsonPrimitive(truth);
            default -> new JsonPrimitive(value.toString());
        };
    }

    public Set<String> names() {
        return members.keySet();
    }

    public boolean has(String name) {
        return members.has(name) && !members.get(name).isJsonNull();
    }

    /** Returns a member as text: a string without quotes, and any other value in JSON syntax. */
    public Optional<String> find(String name) {
        return has(name) ? Optional.of(asText(members.get(name))) : Optional.empty();
    }

    private static String asText(JsonElement value) {
        return value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }

    public String text(String name) {
        return find(name).orElse("");
    }

    public boolean isNumber(String name) {
        return members.get(name) instanceof JsonPrimitive value && value.isNumber();
    }

    public long number(String name) {
        return isNumber(name) ? members.get(name).getAsLong() : 0;
    }

    public Json object(String name) {
        return members.get(name) instanceof JsonObject object ? new Json(object) : empty();
    }

    public List<Json> objects(String name) {
        return items(name)
                .filter(JsonElement::isJsonObject)
                .map(item -> new Json(item.getAsJsonObject()))
                .toList();
    }

    public List<String> texts(String name) {
        return items(name).map(Json::asText).toList();
    }

    private Stream<JsonElement> items(String name) {
        return members.get(name) instanceof JsonArray array ? array.asList().stream() : Stream.empty();
    }

    @Override
    public String toString() {
        return members.toString();
    }
}
