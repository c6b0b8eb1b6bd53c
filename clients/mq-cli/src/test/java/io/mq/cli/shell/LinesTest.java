package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinesTest {

    private final StopRequest stop = new StopRequest();

    private List<String> read(InputStream in) {
        return Stream.generate(new Lines(Channels.newChannel(in), "the input", stop)::next)
                .takeWhile(Objects::nonNull)
                .map(line -> new String(line, UTF_8))
                .toList();
    }

    @Test
    void byteOrderMarkAndCrlfAreStripped() {
        List<String> lines = new Random(7)
                .ints(300, 0, 18)
                .mapToObj(bits -> "é".repeat(1 << bits) + bits)
                .toList();

        assertThat(read(new ByteArrayInputStream(("\ufeff" + String.join("\r\n", lines)).getBytes(UTF_8))))
                .isEqualTo(lines);
    }

    @Test
    void utf16ErrorSuggestsIconv() {
        assertThatThrownBy(() -> read(new ByteArrayInputStream("a\n".getBytes(StandardCharsets.UTF_16))))
                .hasMessageContaining("iconv");
    }

    @Test
    void partialLineIsDiscardedAfterStopSignal() {
        InputStream dying = new ByteArrayInputStream("half a li".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int from, int length) {
                stop.request();
                return super.read(into, from, length);
            }
        };

        assertThatThrownBy(new Lines(Channels.newChannel(dying), "the input", stop)::next)
                .hasMessage("stopped");
    }
}
