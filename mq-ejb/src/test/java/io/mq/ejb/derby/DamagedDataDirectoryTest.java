package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.access.User;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.Inspection;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.config.Configuration;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.topic.TopicConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that startup and {@code mq inspect} report a corrupt or missing database in a real data directory. */
@Tag("slow")
class DamagedDataDirectoryTest {

    private static final String TOPIC = "precious";

    @TempDir
    private static Path intact;

    @TempDir
    private Path root;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeAll
    static void storeAMessage() throws IOException {
        try (Broker broker = open(intact)) {
            broker.topics().create(TOPIC, 1, TopicConfig.DEFAULTS).join();
            broker.publisher()
                    .publish(new PublishRequest(
                            TOPIC, OptionalInt.empty(), ShardDataFixture.record("m"), false, Optional.empty()))
                    .join();
            // Add enough users for the index to span several pages. Damage to the root page would not test mq's own
            // check, because Derby reads that page to plan every query and would find the damage itself.
            for (int i = 0; i < 100; i++) {
                User user = new User("indexed".repeat(8) + i, Optional.empty(), Set.of(), "");
                broker.accessEntries().put(user.toEntry(), Expected.NOTHING).join();
            }
        }
        // Restart the broker, so that the changes above are only in the database and no longer in the journal.
        open(intact).close();
    }

    @BeforeEach
    void copy() throws IOException {
        for (Path path : DerbyDatabase.tree(intact, Comparator.naturalOrder())) {
            Files.copy(path, root.resolve(intact.relativize(path)), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static Broker open(Path data) {
        Map<String, String> settings = Map.of(
                "mq.data-dir", data.toString(),
                "mq.journal.file-bytes", "2MiB",
                "mq.limits.message-bytes-max", "512KiB",
                "mq.storage.free-bytes-min", "1");
        BrokerConfig config =
                BrokerConfig.from(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))));
        return Broker.open(config, BrokerPlatform.real(BrokerListener.NONE), DerbyCheckpointStore::open);
    }

    private int inspect() throws IOException {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return Inspection.run(root.toString(), DerbyInspection::read, out, out);
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path path : DerbyDatabase.tree(directory, Comparator.naturalOrder())) {
            if (Files.isRegularFile(path)) {
                contents.put(path, Files.readString(path, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    /** Returns the table and index files that contain the text, in creation order. */
    private List<Path> filesWith(String text) throws IOException {
        return contents(root.resolve("checkpoint/derby/seg0")).entrySet().stream()
                .filter(file -> file.getValue().contains(text))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void flipBit(Path file, String where) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[new String(content, StandardCharsets.ISO_8859_1).lastIndexOf(where)] ^= 1;
        Files.write(file, content);
    }

    private void assertCorruptionReported(String... texts) throws IOException {
        Map<Path, String> segments = contents(root.resolve("shards"));

        assertThat(inspect()).isEqualTo(StartupFailure.CORRUPT_DATA.exitStatus());
        StartupException refusal = catchThrowableOfType(StartupException.class, () -> open(root));

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains(texts);
        assertThat(refusal).hasMessageContainingAll(texts).hasMessageNotContaining("\n");
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
        assertThat(contents(root.resolve("shards"))).isEqualTo(segments);
    }

    @Test
    void inspectionOfIntactDatabaseChangesNothing() throws IOException {
        Map<Path, String> before = contents(root);

        assertThat(inspect()).isZero();

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("shard 0  index ", "all sound");
        assertThat(contents(root).equals(before)).isTrue();
    }

    @Test
    void inspectionFollowsASymbolicLinkToTheDatabase(@TempDir Path elsewhere) throws IOException {
        Path database = root.resolve("checkpoint/derby");
        Files.createSymbolicLink(database, Files.move(database, elsewhere.resolve("moved")));

        assertThat(inspect()).isZero();

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("shard 0  index ", "all sound");
    }

    @Test
    void flippedBitInATableIsReported() throws IOException {
        flipBit(filesWith(TOPIC).get(0), TOPIC);

        assertCorruptionReported("the checkpoint database is damaged", "Invalid checksum");
    }

    @Test
    void flippedBitInAnIndexIsReported() throws IOException {
        flipBit(filesWith("indexed").get(1), "indexed");

        assertCorruptionReported("the checkpoint database is damaged", "Invalid checksum");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "truncated", "zeroed", "first page"})
    void missingOrCorruptIndexFileIsReported(String damage) throws IOException {
        Path index = filesWith("indexed").get(1);
        byte[] content = Files.readAllBytes(index);
        byte[] upToRoot = Arrays.copyOf(content, 2 * 4096);
        switch (damage) {
            case "missing" -> Files.delete(index);
            case "truncated" -> Files.write(index, upToRoot);
            case "zeroed" -> Files.write(index, Arrays.copyOf(upToRoot, content.length));
            default -> {
                content[1000] ^= 1;
                Files.write(index, content);
            }
        }

        assertCorruptionReported("the checkpoint database is damaged");
    }

    @Test
    void missingTableFileIsReported() throws IOException {
        Files.delete(filesWith(TOPIC).get(0));

        assertCorruptionReported("the checkpoint database is damaged");
    }

    @Test
    void missingServicePropertiesAreReported() throws IOException {
        Files.delete(root.resolve("checkpoint/derby/service.properties"));

        assertCorruptionReported("the checkpoint database is damaged");
    }

    @ParameterizedTest
    @CsvSource({
        "checkpoint, 'checkpoint is missing'",
        "journal, the journal is missing",
        "checkpoint journal, 'checkpoint is missing'"
    })
    void missingCheckpointOrJournalIsReportedAndCanBeRestored(String parts, String finding) throws IOException {
        for (String part : parts.split(" ")) {
            Files.move(root.resolve(part), root.resolve(part + ".aside"));
        }

        assertCorruptionReported(finding, "nothing was deleted");

        for (String part : parts.split(" ")) {
            Files.move(root.resolve(part + ".aside"), root.resolve(part));
        }
        assertThat(inspect()).isZero();
    }
}
