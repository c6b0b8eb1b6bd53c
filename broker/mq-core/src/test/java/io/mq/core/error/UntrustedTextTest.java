package io.mq.core.error;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UntrustedTextTest {

    @Test
    void textStaysOnOneLine() {
        assertThat(UntrustedText.printable("a\r\nb\u2028c é")).isEqualTo("a??b?c é");
    }

    @Test
    void longTextIsCutVisibly() {
        assertThat(UntrustedText.printable("x".repeat(300))).hasSize(300);
        assertThat(UntrustedText.printable("x".repeat(301))).isEqualTo("x".repeat(300) + "...");
    }
}
