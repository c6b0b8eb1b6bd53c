package io.mq.ejb.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.objectstore.S3Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class S3ConnectionTest {

    @Test
    void profilesOfAnotherServerAreNotRedirected(@TempDir Path directory) throws IOException {
        String profile = Files.writeString(directory.resolve("profile"), "[the SDK fails if it parses this")
                .toString();
        System.setProperty("aws.configFile", profile);
        System.setProperty("aws.sharedCredentialsFile", profile);
        try (S3Connection connection = new S3Connection(new S3Config(
                "bucket",
                "",
                URI.create("http://127.0.0.1:1"),
                "us-east-1",
                true,
                new S3Config.Keys("access", "secret", ""),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Duration.ofMinutes(1)))) {
            assertThatThrownBy(connection::client).hasMessageContaining("correct or remove the files in ~/.aws");

            assertThat(System.getProperty("aws.configFile")).isEqualTo(profile);
        } finally {
            System.clearProperty("aws.configFile");
            System.clearProperty("aws.sharedCredentialsFile");
        }
    }
}
