package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;
import java.util.Locale;

/** Standard output. Unlike {@code System.out}, it ends the command when it cannot be written. */
public final class Output {

    /** A pipe holds as much. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final WritableByteChannel channel;
    private final OutputStream buffered;

    public Output(WritableByteChannel channel) {
        this.channel = channel;
        this.buffered = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    /** Writes bytes as they are; the caller knows that they do no harm where they go. */
    public void raw(byte[] bytes) {
        try {
            buffered.write(bytes);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Writes whole lines as plain text. */
    public void text(String lines) {
        raw((PlainText.lines(lines) + (lines.endsWith("\n") ? "" : "\n")).getBytes(UTF_8));
    }

    public void json(Json json) {
        text(json.toString());
    }

    public void flush() {
        try {
            buffered.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Frees a thread that waits for a reader who does not read. */
    public void abandon() {
        Stop.wake(channel);
    }

    private static ExitException failure(IOException e) {
        boolean isClosed = e instanceof ClosedChannelException
                || String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("broken pipe");
        return isClosed ? ExitException.brokenPipe() : ExitException.failed("the output cannot be written", e);
    }
}
