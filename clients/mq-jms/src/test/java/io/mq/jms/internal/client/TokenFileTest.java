package io.mq.jms.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {

    @Test
    void fileMayHaveAByteOrderMarkAndEmptyLines(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFFmq_secret\r\n\r\n");

        assertThat(SharedClient.readToken(file)).isEqualTo("mq_secret");
    }
}
