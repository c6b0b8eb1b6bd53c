package io.mq.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.core.filter.Filter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CriteriaTest {

    private static boolean finds(String text, String payload) {
        return new Criteria(Optional.empty(), Map.of(), text, Filter.ALL)
                .areMetBy(
                        new Record(Optional.empty(), StandardCharsets.UTF_8.encode(payload), List.of()),
                        0,
                        () -> "1-0-0");
    }

    @Test
    void findsTextAcrossChunkBoundaryOfLargePayload() {
        for (int before = Criteria.PIECE_CHARS - 8; before <= Criteria.PIECE_CHARS; before++) {
            String payload = "x".repeat(before) + "Über😀all" + "x".repeat(Criteria.PIECE_CHARS);

            assertThat(finds("über😀ALL", payload)).as("at %d", before).isTrue();
            assertThat(finds("überall", payload)).as("at %d", before).isFalse();
        }
    }
}
