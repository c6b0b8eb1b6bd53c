package io.mq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.cli.message.CliMessage;
import io.mq.cli.message.Content;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.StopRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {

    @Test
    void escapesDoNotMultiplyTheSizeOfALargePayload(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("backup");
        BackupFile file = new BackupFile(path, new StopRequest());
        Content zeros = new Content(Optional.empty(), new byte[2 << 20], Map.of());

        file.write(
                Json.empty(),
                (entries, sink, scratch) ->
                        sink.accept(new CliMessage("t", 0, 0, Instant.EPOCH, zeros, Optional.empty())));

        try (InputStream in = new GZIPInputStream(Files.newInputStream(path))) {
            assertThat(in.readAllBytes().length).isBetween(2 << 20, 3 << 20);
        }
        file.read(
                entry -> {},
                (message, line) -> assertThat(message.content().payload()).isEqualTo(zeros.payload()));
    }

    @Test
    void tombstonesAreRestoredInAFormatThatOlderVersionsRefuse(@TempDir Path directory) {
        BackupFile file = new BackupFile(directory.resolve("backup"), new StopRequest());
        Content saved = Content.of(Record.tombstone(ByteBuffer.allocate(1))
                .withCreateTime(17)
                .withHeaders(List.of(Header.of("a", ByteBuffer.wrap(new byte[] {-1})), Header.of("a", null))));
        List<Content> restored = new ArrayList<>();

        file.write(
                Json.of("config", Json.of("cleanupPolicy", "compact")),
                (entries, sink, scratch) ->
                        sink.accept(new CliMessage("t", 0, 0, Instant.EPOCH, saved, Optional.empty())));
        Json head = file.read(entry -> {}, (message, line) -> restored.add(message.content()));

        assertThat(head.number("mqBackup")).isEqualTo(3);
        assertThat(restored).singleElement().matches(Content::isTombstone);
        assertThat(restored.get(0).headerList()).isEqualTo(saved.headerList());
        assertThat(restored.get(0).createTimeMillis()).isEqualTo(saved.createTimeMillis());
    }
}
