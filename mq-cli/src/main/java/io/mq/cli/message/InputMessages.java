package io.mq.cli.message;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Lines;
import io.mq.cli.shell.Progress;
import io.mq.cli.shell.StopRequest;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.util.function.ObjLongConsumer;

/** Reads messages from a file or pipe, one per line. Empty lines are skipped. */
public final class InputMessages {

    private final Lines lines;
    private final InputFormat format;
    private final long bytes;

    private InputMessages(Lines lines, InputFormat format, long bytes) {
        this.lines = lines;
        this.format = format;
        this.bytes = bytes;
    }

    /**
     * Opens the input. A regular file is validated first, so that an invalid line is found before anything is
     * published.
     */
    public static InputMessages open(ReadableByteChannel in, InputFormat format, StopRequest stop) throws IOException {
        long bytes = sizeOf(in);
        if (bytes > 0 && format.isStrict() && in instanceof SeekableByteChannel file) {
            long start = file.position();
            try {
                new InputMessages(new Lines(in, "the input", stop), format, bytes).forEach((message, line) -> {});
            } catch (ExitException e) {
                throw e.withOutcome("nothing was published");
            }
            file.position(start);
        }
        return new InputMessages(new Lines(in, "the input", stop), format, bytes);
    }

    private static long sizeOf(ReadableByteChannel in) {
        try {
            return in instanceof SeekableByteChannel file ? file.size() - file.position() : 0;
        } catch (IOException e) {
            // Pipes and terminals are not seekable, so their size is unknown.
            return 0;
        }
    }

    /** Calls the action with each message and its line number. */
    public void forEach(ObjLongConsumer<InputMessage> action) {
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            if (line.length > 0) {
                action.accept(parse(line), lines.number());
            }
        }
    }

    private InputMessage parse(byte[] line) {
        try {
            return format.parse(line);
        } catch (IllegalArgumentException e) {
            throw ExitException.failed("line " + lines.number() + ": " + e.getMessage());
        }
    }

    public void showOn(Progress progress) {
        progress.show(lines.number(), lines.bytesRead(), bytes);
    }
}
