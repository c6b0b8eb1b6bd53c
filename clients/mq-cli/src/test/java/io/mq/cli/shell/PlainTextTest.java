package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlainTextTest {

    @Test
    void escapedJsonHasNoControlCharactersAndParsesToSameText() {
        String all = IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                .filter(point -> Character.getType(point) != Character.SURROGATE)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());

        String printed = PlainText.lines(Json.of("text", all).toString());

        assertThat(printed).doesNotContainPattern("[\\p{Cc}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");
        assertThat(Json.parse(printed).orElseThrow().text("text")).isEqualTo(all);
    }

    @Test
    void unpairedSurrogatesAreEscaped() {
        assertThat(PlainText.line("\udc00a\ud800")).isEqualTo("\\udc00a\\ud800");
    }

    @Test
    void ordinaryTextIsNotEscaped() {
        String text = "Zoë 注文 👩\u200d🔧 C:\\dir <b> =SUM(A1)";

        assertThat(PlainText.line(text)).isEqualTo(text);
    }

    @Test
    void previewEscapesInvalidBytesAndTruncatesAtCharacterBoundary() {
        assertThat(PlainText.preview(new byte[] {'a', (byte) 0x9b}, 10)).isEqualTo("a\\x9b");
        assertThat(PlainText.preview("ééé".getBytes(UTF_8), 3)).isEqualTo("é… (6 bytes)");
    }
}
