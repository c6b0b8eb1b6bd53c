package io.mq.core.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.StartupException;
import io.mq.core.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreConfigTest {

    @ParameterizedTest
    @CsvSource({
        "/mnt/my store/, /mnt/my store",
        "/mnt/a%20b, /mnt/a%2520b",
        "file:/mnt/my store, /mnt/my store",
        "file:///mnt/my%20store+1, /mnt/my store+1",
        "FILE://localhost/mnt/100%, /mnt/100%25",
        "backups, backups",
        "file:backups, backups",
        "file://./backups, backups"
    })
    void directoryIsAcceptedInEveryCommonForm(String url, Path expected) throws IOException {
        StoreConfig config = ObjectStoreContract.config(Map.of("mq.store.url", url));

        try (ObjectStore store = config.open(new SimulatedDisk()).orElseThrow()) {
            assertThat(store.url()).isEqualTo("file:" + expected.toAbsolutePath());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "url, /srv/other/../data/store, inside the data directory",
        "url, file:, file:///PATH",
        "url, file://host/path, file:///PATH",
        "url, https://id:hunter2@localhost, file:///PATH",
        "url, s3://, s3://BUCKET",
        "url, s3://bucket/../a, s3://BUCKET",
        "url, s3://id:hunter2@bucket, s3://BUCKET",
        "url, s3://id:hunter2$X@bucket, unexpanded",
        "endpoint, '', needs mq.store.endpoint",
        "endpoint, localhost:9000, needs mq.store.endpoint",
        "endpoint, http://localhost:port, needs mq.store.endpoint",
        "endpoint, http://id:hunter2@localhost, without credentials",
        "access-key, '', needs either",
        "secret-key, hunter2$X, unexpanded",
        "credentials-source, container, cannot be combined",
        "credentials-source, instance, web-identity",
        "server-side-encryption, yes, sse-kms",
        "kms-key-id, alias/mq, needs mq.store.server-side-encryption",
        "credentials-file, keys, needs either"
    })
    void invalidSettingIsRefusedWithoutRevealingSecrets(String name, String value, String message) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "mq.data-dir", "/srv/data",
                "mq.store.url", "s3://bucket",
                "mq.store.endpoint", "http://localhost",
                "mq.store.access-key", "id",
                "mq.store.secret-key", "hunter2"));
        settings.put("mq.store." + name, value);

        assertThatThrownBy(() -> ObjectStoreContract.config(settings))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }
}
