package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileOwnerTest {

    @TempDir
    private Path directory;

    @Test
    void missingDirectoryResolvesToNearestExistingAncestor() {
        assertThat(FileOwner.existing(directory.resolve("data/mq"))).isEqualTo(directory);
    }
}
