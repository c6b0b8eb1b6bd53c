package io.mq.web.request;

import static jakarta.ws.rs.core.MediaType.APPLICATION_JSON_TYPE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BodyTextTest {

    @Test
    void replacementCharacterFromTheClientIsValid() {
        assertThat(BodyText.decode("a\uFFFD".getBytes(UTF_8), APPLICATION_JSON_TYPE))
                .isEqualTo("a\uFFFD");
    }

    @Test
    void invalidByteIsReportedWithItsLine() {
        byte[] body = ("{}\n".repeat(1000) + "\u00e9\n\n").getBytes(ISO_8859_1);

        assertThatThrownBy(() -> BodyText.decode(body, APPLICATION_JSON_TYPE))
                .hasMessageContaining("at byte 3000, in line 1001;");
        assertThatThrownBy(() -> BodyText.reader(body, APPLICATION_JSON_TYPE))
                .hasMessageContaining("at byte 3000, in line 1001;");
    }
}
