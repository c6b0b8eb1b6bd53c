package io.mq.cli.message;

import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** What a producer gives a message. The arrays are not copied and must not be modified. */
@SuppressWarnings("ArrayRecordComponent")
public record Content(
        Optional<byte[]> key,
        byte[] payload,
        List<Header> headerList,
        OptionalLong createTimeMillis,
        boolean isTombstone) {

    public Content(Optional<byte[]> key, byte[] payload, Map<String, String> headers) {
        this(key, payload, HeaderLists.merge(List.of(), headers), OptionalLong.empty(), false);
    }

    public static Content of(Record record) {
        return new Content(
                record.key().map(Content::bytes),
                bytes(record.payload()),
                record.headers(),
                record.createTimeMillis(),
                record.isTombstone());
    }

    static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    /**
     * Reads a message that a node or {@link #addTo} has written.
     *
     * @throws IllegalArgumentException if a member is malformed
     */
    public static Content of(Json json, Encoding defaultEncoding) {
        Encoding encoding = json.find("encoding").map(Encoding::named).orElse(defaultEncoding);
        List<Header> list = json.objects("headerList").stream()
                .map(entry -> HeaderLists.fromJson(
                        entry.text("name"),
                        entry.find("value").orElse(null),
                        entry.find("base64").orElse(null)))
                .toList();
        return new Content(
                json.find("key").map(encoding::decode),
                encoding.decode(json.text("payload")),
                HeaderLists.merge(list, headersOf(json)),
                json.has("createTimeMillis") ? OptionalLong.of(json.number("createTimeMillis")) : OptionalLong.empty(),
                json.text("tombstone").equals("true"));
    }

    Record toRecord() {
        return new Record(
                key.map(ByteBuffer::wrap), ByteBuffer.wrap(payload), headerList, createTimeMillis, isTombstone);
    }

    /** Returns the last text value of each header name. */
    public Map<String, String> headers() {
        return HeaderLists.textOf(headerList);
    }

    /** Returns all headers as {@code name=value}. A binary value is in base64, and a null header is only its name. */
    public List<String> shownHeaders() {
        return headerList.stream()
                .map(header -> header.isNull()
                        ? header.name()
                        : header.name() + "=" + (header.isText() ? header.value() : HeaderLists.base64Of(header)))
                .toList();
    }

    /** @param shown the payload, or a readable form of it */
    public String preview(byte[] shown, int bytesMax) {
        return isTombstone ? "(tombstone)" : PlainText.preview(shown, bytesMax);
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
        return addOtherMembersTo(json.with("key", keyText.orElse(null)).with("payload", payloadText.get()));
    }

    public Json addAsBase64To(Json json) {
        Base64.Encoder base64 = Base64.getEncoder();
        json.with("key", key.map(base64::encodeToString).orElse(null)).with("payload", base64.encodeToString(payload));
        return addOtherMembersTo(json).with("encoding", "base64");
    }

    private Json addOtherMembersTo(Json json) {
        Map<String, String> headers = headers();
        return json.with("headers", headers)
                .with(
                        "headerList",
                        headers.size() == headerList.size()
                                ? null
                                : headerList.stream().map(Content::entry).toList())
                .with("createTimeMillis", createTimeMillis.isPresent() ? createTimeMillis.getAsLong() : null)
                .with("tombstone", isTombstone ? true : null);
    }

    private static Json entry(Header header) {
        return Json.of("name", header.name())
                .with("value", header.isText() ? header.value() : null)
                .with("base64", HeaderLists.base64Of(header));
    }
}
