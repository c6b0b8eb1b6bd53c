package io.mq.ejb.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstAdministratorTest {

    @Test
    void fileMayHaveAByteOrderMark(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("first"), "\uFEFFname=admin\r\nhash=HASH\r\n");

        assertThat(FirstAdministrator.read(file)).containsEntry("name", "admin").containsEntry("hash", "HASH");
    }
}
