package io.mq.cluster.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.shard.ChecksumComparison.Kind;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChecksumComparisonTest {

    private static final NavigableMap<Long, Long> RIGHT = new TreeMap<>(Map.of(64L, 1L, 128L, 2L, 192L, 3L));
    private static final NavigableMap<Long, Long> WRONG = new TreeMap<>(Map.of(64L, 1L, 128L, 7L, 192L, 8L));
    private static final NavigableMap<Long, Long> BEHIND = RIGHT.headMap(64L, true);

    @Test
    void onlyReplicaThatDiffersFromMajorityIsDiverged() {
        assertThat(ChecksumComparison.of(WRONG, Map.of("a", RIGHT, "b", RIGHT), 3))
                .isEqualTo(new ChecksumComparison(Kind.DIVERGED, 128, Set.of("a", "b")));
        assertThat(ChecksumComparison.of(RIGHT, Map.of("b", RIGHT, "c", WRONG), 3))
                .isEqualTo(new ChecksumComparison(Kind.CONFIRMED, 192, Set.of("c")));
    }

    @Test
    void mismatchWithoutMajorityIsDisputed() {
        NavigableMap<Long, Long> third = new TreeMap<>(Map.of(128L, 9L));

        assertThat(ChecksumComparison.of(WRONG, Map.of("a", RIGHT), 3).kind()).isEqualTo(Kind.DISPUTED);
        assertThat(ChecksumComparison.of(WRONG, Map.of("a", RIGHT, "b", RIGHT), 5)
                        .kind())
                .isEqualTo(Kind.DISPUTED);
        assertThat(ChecksumComparison.of(WRONG, Map.of("a", RIGHT, "b", third), 3)
                        .kind())
                .isEqualTo(Kind.DISPUTED);
    }

    @Test
    void laggingReplicaDoesNotBreakATie() {
        assertThat(ChecksumComparison.of(WRONG, Map.of("a", RIGHT, "b", BEHIND), 3)
                        .kind())
                .isEqualTo(Kind.DISPUTED);
        assertThat(ChecksumComparison.of(RIGHT, Map.of("b", BEHIND, "c", WRONG), 3)
                        .kind())
                .isEqualTo(Kind.DISPUTED);
    }

    @Test
    void resultIsUnknownWithoutACommonIndex() {
        assertThat(ChecksumComparison.of(RIGHT, Map.of("a", new TreeMap<>(Map.of(65L, 5L)), "b", new TreeMap<>()), 3)
                        .kind())
                .isEqualTo(Kind.UNKNOWN);
    }
}
