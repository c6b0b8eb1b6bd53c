package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Base64TextTest {

    @Test
    void outputOfEveryEncoderIsDecoded() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[i % 8];
            random.nextBytes(bytes);
            for (Base64.Encoder encoder : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
                assertThat(Base64Text.decode(encoder.encodeToString(bytes))).isEqualTo(bytes);
                assertThat(Base64Text.decode(encoder.withoutPadding().encodeToString(bytes)))
                        .isEqualTo(bytes);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"order-1234", "resize", "hello-world", "ann/a-b1", "YR==", "YWJ=", "YQ=", "YQ==YQ==", "a b"})
    void textThatNoEncoderWritesIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Base64Text.decode(text));
    }
}
