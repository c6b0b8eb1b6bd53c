package io.mq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.Spelling;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses input lines into messages. An invalid line causes an {@link IllegalArgumentException}.
 *
 * @param given the key, headers and partition from command-line options, which override those in a line
 * @param keySeparator the text that separates key and payload in a line
 */
public record InputFormat(InputMessage given, Encoding encoding, Optional<String> keySeparator, boolean isJson) {

    /**
     * The JSON members that an input line may have. Only the first five are used. The rest appear in the output of
     * commands such as {@code mq consume --json}, and are accepted so that this output can be published again.
     */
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

    private static final String PLAIN_INPUT_HINT = "without --json, lines are published unchanged";

    /** Returns whether a line can be invalid in this format. Plain UTF-8 input accepts any line. */
    boolean isStrict() {
        return isJson || keySeparator.isPresent() || encoding != Encoding.UTF8;
    }

    public InputMessage parse(byte[] line) {
        if (isJson) {
            return fromJson(line);
        }
        if (keySeparator.isEmpty()) {
            return plain(given.content().key(), line);
        }
        byte[] separator = keySeparator.get().getBytes(UTF_8);
        for (int at = 0; at + separator.length <= line.length; at++) {
            int payloadStart = at + separator.length;
            if (Arrays.equals(line, at, payloadStart, separator, 0, separator.length)) {
                Optional<byte[]> key =
                        at == 0 ? Optional.empty() : Optional.of(encoding.decode(Arrays.copyOf(line, at)));
                return plain(key, Arrays.copyOfRange(line, payloadStart, line.length));
            }
        }
        throw new IllegalArgumentException("there is no '%s' between key and payload".formatted(keySeparator.get()));
    }

    private InputMessage plain(Optional<byte[]> key, byte[] payload) {
        return new InputMessage(
                new Content(key, encoding.decode(payload), given.content().headers()), given.partition());
    }

    private InputMessage fromJson(byte[] line) {
        Json json = PlainText.decode(line)
                .flatMap(Json::parse)
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected one JSON object in UTF-8, such as {\"payload\": \"…\"}; " + PLAIN_INPUT_HINT));
        for (String name : json.names()) {
            if (!MEMBERS.contains(name)) {
                throw new IllegalArgumentException("unknown message field '%s'; %s"
                        .formatted(
                                PlainText.preview(name.getBytes(UTF_8), 100),
                                Spelling.advice(name, MEMBERS, PLAIN_INPUT_HINT)));
            }
        }
        if (!json.has("payload") && !json.has("key") && !json.has("headers")) {
            throw new IllegalArgumentException("\"payload\" is missing; " + PLAIN_INPUT_HINT);
        }
        Content own = Content.of(json, encoding);
        Map<String, String> headers = new LinkedHashMap<>(own.headers());
        headers.putAll(given.content().headers());
        return new InputMessage(
                new Content(given.content().key().or(own::key), own.payload(), headers),
                given.partition().or(() -> wantedPartition(json)));
    }

    /**
     * Returns the partition that a JSON input line asks for. Returns empty if the line also has an offset, because the
     * line is then a consumed message. Its partition number refers to the source topic and may not exist in the target
     * topic.
     */
    private static Optional<Integer> wantedPartition(Json json) {
        if (json.has("offset") || !json.has("partition")) {
            return Optional.empty();
        }
        if (!json.text("partition").matches("\\d{1,9}")) {
            throw new IllegalArgumentException("\"partition\" must be a non-negative integer");
        }
        return Optional.of(Integer.valueOf(json.text("partition")));
    }
}
