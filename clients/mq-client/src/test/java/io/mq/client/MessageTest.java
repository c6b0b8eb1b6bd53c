package io.mq.client;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MessageTest {

    @Test
    void textThatIsCutInsideACharacterIsRefused() {
        String text = "paid " + Character.toString(0x1F4B6);
        List<Consumer<String>> uses = List.of(
                Message::of,
                Message::tombstone,
                Message.of("m")::withKey,
                value -> Message.of("m").withHeader("note", value),
                name -> Message.of("m").withHeader(name, "value"));

        for (Consumer<String> use : uses) {
            assertThatCode(() -> use.accept(text)).doesNotThrowAnyException();
            assertThatThrownBy(() -> use.accept(text.substring(0, 6)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("unpaired surrogate at index 5");
        }
    }
}
