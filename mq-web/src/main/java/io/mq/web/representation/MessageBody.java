package io.mq.web.representation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.Slices;
import io.mq.web.response.BodySource;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A response body that contains messages. To save memory, large keys and payloads stay in binary form until they are
 * sent, because their JSON form is up to six times as large. The JSON is first generated with placeholders for these
 * values. When sending reaches a placeholder, the real value is encoded and sent in small pieces.
 *
 * <p>Used by one thread at a time.
 */
public final class MessageBody implements BodySource {

    /**
     * The number of bytes that are encoded at a time. Must be a multiple of three, or base64 would insert padding in
     * the middle of a value.
     */
    private static final int PIECE_BYTES = 48 << 10;

    /**
     * The most key and payload bytes per response that are encoded immediately, instead of while the response is sent.
     * Most responses stay below this limit.
     */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    /**
     * Stands in for a key or payload that is not encoded yet. The value is random and never sent to a client, so no
     * message can contain it.
     */
    private static final String PLACEHOLDER = UUID.randomUUID().toString();

    private static final Jsonb JSON = JsonbBuilder.create();

    /**
     * A section of the response body.
     *
     * @param encoding the encoding to apply when the bytes are sent, or null to send them unchanged
     */
    private record Part(ByteBuffer bytes, Encoding encoding) {}

    private final Encoding encoding;
    private final Deque<Part> parts = new ArrayDeque<>();

    /** The values for the placeholders in the next {@link #appendJson} call. */
    private final List<ByteBuffer> deferred = new ArrayList<>();

    private int inlineBytes;

    public MessageBody(Encoding encoding) {
        this.encoding = encoding;
    }

    /**
     * Returns the encoded key or payload, or a placeholder if encoding is deferred. The result must be used in the next
     * JSON entity that is appended.
     */
    String encode(ByteBuffer bytes) {
        if (bytes.remaining() <= INLINE_BYTES_MAX - inlineBytes) {
            inlineBytes += bytes.remaining();
            return encoding.encode(bytes);
        }
        deferred.add(bytes);
        return PLACEHOLDER + (deferred.size() - 1);
    }

    Encoding encoding() {
        return encoding;
    }

    public MessageBody appendJson(Object entity) {
        String json = JSON.toJson(entity);
        int from = 0;
        for (int at = json.indexOf(PLACEHOLDER); at >= 0; at = json.indexOf(PLACEHOLDER, from)) {
            appendText(json.substring(from, at));
            from = json.indexOf('"', at);
            int index = Integer.parseInt(json, at + PLACEHOLDER.length(), from, 10);
            parts.add(new Part(detached(deferred.get(index)), encoding));
        }
        deferred.clear();
        return appendText(json.substring(from));
    }

    public MessageBody appendText(String text) {
        return appendBytes(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    public MessageBody appendBytes(ByteBuffer bytes) {
        parts.add(new Part(detached(bytes), null));
        return this;
    }

    /**
     * Copies the bytes if they are a slice of a larger buffer. A small message would otherwise keep its whole batch in
     * memory.
     */
    private static ByteBuffer detached(ByteBuffer bytes) {
        return Slices.detach(bytes, bytes.remaining() / 16);
    }

    /** Returns the memory that this body holds until it is sent. */
    public long heldBytes() {
        return parts.stream().mapToLong(part -> part.bytes().remaining()).sum();
    }

    @Override
    public long length() {
        long length = 0;
        for (Part part : parts) {
            if (part.encoding() == Encoding.UTF8) {
                return -1;
            }
            long bytes = part.bytes().remaining();
            length += part.encoding() == null ? bytes : (bytes + 2) / 3 * 4;
        }
        return length;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    @Override
    public CompletableFuture<ByteBuffer> next() {
        if (parts.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        while (!parts.isEmpty() && piece.size() < PIECE_BYTES) {
            Part part = parts.getFirst();
            if (part.encoding() == Encoding.UTF8) {
                writeEscaped(part.bytes(), piece);
            } else {
                byte[] bytes = new byte[Math.min(PIECE_BYTES, part.bytes().remaining())];
                part.bytes().get(bytes);
                piece.writeBytes(
                        part.encoding() == null ? bytes : Base64.getEncoder().encode(bytes));
            }
            if (!part.bytes().hasRemaining()) {
                parts.removeFirst();
            }
        }
        return CompletableFuture.completedFuture(ByteBuffer.wrap(piece.toByteArray()));
    }

    /** Writes the next chunk of the bytes as JSON-escaped text. A chunk never ends in the middle of a character. */
    private static void writeEscaped(ByteBuffer bytes, ByteArrayOutputStream piece) {
        CharBuffer text = CharBuffer.allocate(Math.min(PIECE_BYTES / 6, bytes.remaining()));
        UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).decode(bytes, text, true);
        byte[] quoted = JSON.toJson(text.flip().toString()).getBytes(UTF_8);
        piece.write(quoted, 1, quoted.length - 2);
    }
}
