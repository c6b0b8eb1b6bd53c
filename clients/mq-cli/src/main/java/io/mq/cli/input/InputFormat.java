package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.ExpiryHeaders;
import io.mq.batch.HeaderLists;
import io.mq.batch.Record.Header;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.InputMessage;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Lines;
import io.mq.cli.shell.StopRequest;
import io.mq.cli.shell.Units;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parses input lines into messages. An invalid line causes an {@link IllegalArgumentException}.
 *
 * @param given the key, headers and partition from command-line options, which override those in a line. If it
 *     is a tombstone, empty payloads become tombstones.
 * @param encoding the value of {@code --encoding}, if it was given
 * @param keySeparator the text that separates key and payload in a line
 * @param messageBytesMax the topic's limit, or 0 if it is unknown
 */
public record InputFormat(
        InputMessage given,
        Optional<Encoding> encoding,
        Optional<String> keySeparator,
        boolean isJson,
        long messageBytesMax) {

    /** Leaves messages near the limit to the node, which knows their exact size and what it exempts. */
    private static final int SLACK_BYTES = 128 << 10;

    /** An object may be a REST response with many messages, however low the topic's limit is. */
    private static final int PAGE_BYTES = 8 << 20;

    /** Parsing JSON holds several copies of it. */
    private static final int HEAP_SHARE = 12;

    public InputFormat {
        requireValidExpiry(given.content().headerList());
    }

    /** The node does not look into the batches of a publish stream, and would ignore a malformed expiry header. */
    static void requireValidExpiry(List<Header> headers) {
        for (Header header : headers) {
            ExpiryHeaders.findProblem(header).ifPresent(problem -> {
                throw new IllegalArgumentException("the headers " + problem);
            });
        }
    }

    public InputFormat withLimit(long bytes) {
        return new InputFormat(given, encoding, keySeparator, isJson, bytes);
    }

    /** Returns a reader that refuses what cannot be a message within the limit, instead of holding it in memory. */
    Lines linesOf(ReadableByteChannel in, StopRequest stop) {
        // Base64 in wrapped lines is less than twice as long as its bytes. A JSON escape is up to six times as long.
        long bytes = encodingOrUtf8() == Encoding.UTF8 && !isJson ? messageBytesMax : 2 * messageBytesMax;
        if (isJson) {
            long escaped = 6 * Math.max(messageBytesMax, PAGE_BYTES);
            bytes = Math.max(bytes, Math.min(escaped, Runtime.getRuntime().maxMemory() / HEAP_SHARE));
        }
        long bytesMax = messageBytesMax == 0 ? Long.MAX_VALUE : bytes + SLACK_BYTES;
        return new Lines(in, "the input", stop, (int) Math.min(bytesMax, Lines.LINE_BYTES_MAX));
    }

    /** Reads the whole input as one message. */
    public InputMessage readWhole(ReadableByteChannel in, StopRequest stop) {
        try {
            InputMessage message = parse(linesOf(in, stop).rest());
            if (isTooLarge(message)) {
                throw ExitException.failed(sizeError());
            }
            return message;
        } catch (Lines.TooLongException e) {
            throw ExitException.failed(sizeError());
        }
    }

    boolean isTooLarge(InputMessage message) {
        return messageBytesMax > 0 && message.content().payload().length > messageBytesMax + SLACK_BYTES;
    }

    String sizeError() {
        return "the message is larger than the limit of %s; divide it, or raise the topic's --message-bytes-max and the node's mq.limits.message-bytes-max"
                .formatted(Units.size(messageBytesMax == 0 ? Lines.LINE_BYTES_MAX : messageBytesMax));
    }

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
                given.partition().or(message::partition),
                message.dueAt());
    }
}
