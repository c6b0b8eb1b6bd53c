package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;
import java.util.Locale;

/** Buffered standard output. Unlike {@code System.out}, it throws an {@link ExitException} when a write fails. */
public final class Output {

    /** The buffer size, which equals the capacity of a Linux pipe. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final WritableByteChannel channel;
    private final OutputStream buffered;

    public Output(WritableByteChannel channel) {
        this.channel = channel;
        this.buffered = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    /** Writes bytes without escaping. The caller must ensure that they are safe if the output is a terminal. */
    public void raw(byte[] bytes) {
        try {
            buffered.write(bytes);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Writes text with control characters escaped, and adds a final newline if it is missing. */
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

    /** Closes the output. This wakes a thread that is blocked in a write because nothing is reading from the pipe. */
    public void abandon() {
        StopRequest.wake(channel);
    }

    private static ExitException failure(IOException e) {
        boolean isClosed = e instanceof ClosedChannelException
                || String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("broken pipe");
        return isClosed ? ExitException.brokenPipe() : ExitException.failed("the output cannot be written", e);
    }
}
