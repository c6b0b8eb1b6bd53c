package io.mq.core.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.state.table.TableChanges;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ScheduleHistoryTest {

    private final ScheduleHistory history = new ScheduleHistory(new TableChanges<>());

    @Test
    void eachMessageOfACommandHasItsOwnOffsetUntilItsTopicIsDeleted() {
        List<Place> due = List.of(place(1, 7), place(1, 8), place(1, 3));
        history.add(due, 40);
        history.add(List.of(place(2, 7), place(2, 8)), ScheduleHistory.CANCELLED);

        assertThat(due).map(message -> history.find(message).orElseThrow()).containsExactly(40L, 41L, 42L);
        assertThat(history.find(place(1, 9))).isEmpty();

        history.removeTopic(1);
        assertThat(history.find(place(1, 7))).isEmpty();
        assertThat(history.find(place(2, 8))).contains(ScheduleHistory.CANCELLED);
    }

    @Test
    void oldestMessagesAreForgotten() {
        history.add(LongStream.range(0, 70_000).mapToObj(i -> place(1, 2 * i)).toList(), 0);

        assertThat(history.find(place(1, 0))).isEmpty();
        assertThat(history.find(place(1, 40_000))).contains(20_000L);
    }

    private static Place place(int topicId, long offset) {
        return new Place(new PartitionId(topicId, -2), offset);
    }
}
