package io.mq.core.state.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.state.table.StateImage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopicIdsTest {
    @Test
    void findsExactlyTheIdsWithOpenWindowsWhilePagesComeAndGo() {
        Random random = new Random(1);
        TopicIds ids = new TopicIds(1, Map.of());
        Map<DeduplicationId, RememberedId> model = new HashMap<>();
        LongStream.range(0, 60_000).forEach(now -> {
            DeduplicationId id = new DeduplicationId(random.nextInt(2), random.nextInt(3000) * 0x9E3779B97F4A7C15L);
            Optional<RememberedId> expected =
                    Optional.ofNullable(model.get(id)).filter(entry -> entry.expiresAt() > now);
            assertThat(ids.find(id, now)).isEqualTo(expected);
            if (expected.isEmpty()) {
                long window = now / 5000 % 2 == 0 ? 4000 : 1;
                model.put(id, new RememberedId(id, new Place(new PartitionId(1, 2), now), now, now + window));
                ids.add(model.get(id));
            }
            if (now % 100 == 0) {
                ids.remove(ids.expiredPages(now + 1, 4000));
            }
        });
        assertThat(ids.size()).isLessThan(IdPage.ENTRIES_MAX);
    }

    @Test
    void idOfALostMessageIsForgotten() {
        IdPage page = new IdPage(1);
        LongStream.of(1, 2)
                .forEach(n -> page.add(
                        new RememberedId(new DeduplicationId(n, n), new Place(new PartitionId(1, 0), n), 0, 9)));
        Map<DeduplicationIds.Key, ByteBuffer> rows =
                new HashMap<>(Map.of(new DeduplicationIds.Key(1, 0), page.toStored()));

        DeduplicationIds.forgetLost(rows, place -> place.offset() == 1);

        DeduplicationIds ids = new DeduplicationIds(any -> Optional.empty());
        ids.load(StateImage.EMPTY.with(DeduplicationIds.PAGES, rows));
        assertThat(ids.find(1, new DeduplicationId(1, 1), 0)).isEmpty();
        assertThat(ids.find(1, new DeduplicationId(2, 2), 0)).contains(page.get(1));
    }
}
