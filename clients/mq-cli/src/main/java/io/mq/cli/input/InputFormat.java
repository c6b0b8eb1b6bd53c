package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.HeaderLists;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.InputMessage;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parses input lines into messages. An invalid line causes an {@link IllegalArgumentException}.
 *
 * @param given the key, headers and partition from command-line options, which override those in a line. If it
 *     is a tombstone, empty payloads become tombstones.
 * @param encoding the value of {@code --encoding}, if it was given
 * @param keySeparator the text that separates key and payload in a line
 */
public record InputFormat(
        InputMessage given, Optional<Encoding> encoding, Optional<String> keySeparator, boolean isJson) {

    Encoding encodingOrUtf8() {
        return encoding.orElse(Encoding.UTF8);
    }

    /** Returns whether a line can be invalid in this format. Plain UTF-8 input accepts any line. */
    boolean isStrict() {
        return isJson || keySeparator.isPresent() || encodingOrUtf8() != Encoding.UTF8;
    }

    /** Parses a line that is not JSON. */
    public InputMessage parse(byte[] line) {
        if (keySeparator.isEmpty()) {
            return plain(given.content().key(), line);
        }
        byte[] separator = keySeparator.get().getBytes(UTF_8);
        for (int at = 0; at + separator.length <= line.length; at++) {
            int payloadStart = at + separator.length;
            if (Arrays.equals(line, at, payloadStart, separator, 0, separator.length)) {
                Optional<byte[]> key = at == 0
                        ? Optional.empty()
                        : Optional.of(encodingOrUtf8().decode(Arrays.copyOf(line, at)));
                return plain(key, Arrays.copyOfRange(line, payloadStart, line.length));
            }
        }
        throw new IllegalArgumentException("there is no '%s' between key and payload".formatted(keySeparator.get()));
    }

    private InputMessage plain(Optional<byte[]> key, byte[] text) {
        byte[] payload = encodingOrUtf8().decode(text);
        return new InputMessage(
                new Content(key, payload, given.content().headerList(), OptionalLong.empty(), makesTombstone(payload)),
                given.partition());
    }

    private boolean makesTombstone(byte[] payload) {
        return given.content().isTombstone() && payload.length == 0;
    }

    InputMessage withOptions(InputMessage message) {
        Content own = message.content();
        return new InputMessage(
                new Content(
                        given.content().key().or(own::key),
                        own.payload(),
                        HeaderLists.merge(own.headerList(), given.content().headers()),
                        own.createTimeMillis(),
                        own.isTombstone() || makesTombstone(own.payload())),
                given.partition().or(message::partition));
    }
}
