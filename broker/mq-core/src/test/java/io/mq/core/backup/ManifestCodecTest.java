package io.mq.core.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestCodecTest {

    @ParameterizedTest
    @ValueSource(strings = {"tiered tier/a 1 00000000", "part backup/a 1 00000000", "shard images/a"})
    void misplacedOrIncompleteLineIsInvalidDespiteACorrectChecksum(String line) {
        SnapshotId id = SnapshotId.parse("3fa85f64c2d1-7").orElseThrow();
        SnapshotSummary summary = new SnapshotSummary(id, Instant.EPOCH, "0.7.0", 0, 0, 0, 0);
        String empty = new String(ManifestCodec.encode(new Manifest(summary, List.of())), UTF_8);
        String body = empty.lines().findFirst().orElseThrow() + "\n" + line + "\n";
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(UTF_8));
        byte[] manifest = "%send %08x\n".formatted(body, crc.getValue()).getBytes(UTF_8);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ManifestCodec.decode(manifest))
                .withMessage("a line is incomplete or out of order");
    }
}
