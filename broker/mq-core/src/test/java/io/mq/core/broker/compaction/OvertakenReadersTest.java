package io.mq.core.broker.compaction;

import static io.mq.batch.Records.record;
import static io.mq.core.broker.compaction.CleanerFixture.DAY;
import static io.mq.core.broker.compaction.CleanerFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.filter.Filter;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.search.Criteria;
import io.mq.core.search.Direction;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.core.search.Window;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What readers learn when messages are removed between their requests. */
class OvertakenReadersTest {

    private final CleanerFixture fixture = new CleanerFixture(new SimulatedDisk());

    @BeforeEach
    void publish() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        fixture.publish(record("a", "0"), record("a", "1"), record("b", "1"), record("c", "1"));
        fixture.compactAfter(DAY);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private static Query query(String cursor) {
        return new Query(
                TOPIC, Optional.empty(), new Criteria(Optional.empty(), Map.of(), "", Filter.ALL), 1, 8, cursor);
    }

    private Findings search(String cursor, Direction direction) {
        return fixture.node
                .broker()
                .searches()
                .search(query(cursor), Window.ALL, direction)
                .join();
    }

    private Findings tail(String cursor) {
        return fixture.node
                .broker()
                .searches()
                .tail(query(cursor), 0, Duration.ZERO)
                .join();
    }

    private void deleteBefore(long offset) {
        fixture.shard()
                .journal()
                .submit(new AdvanceLogStartCommand(fixture.partition(), offset))
                .join();
    }

    @ParameterizedTest
    @EnumSource
    void searchWarnsOnlyOfCompactionSinceItsFirstPage(Direction direction) throws IOException {
        String cursor = search("", direction).cursor().orElseThrow();
        fixture.publish(record("b", "2"));
        assertThat(search(cursor, direction).warning()).isEmpty();
        fixture.compactAfter(DAY);
        assertThat(search(cursor, direction).warning().orElseThrow()).contains("compacted during the search");
    }

    @ParameterizedTest
    @EnumSource
    void searchWarnsOfDeletedMessagesThatItHadNotReached(Direction direction) {
        deleteBefore(1);
        String cursor = search("", direction).cursor().orElseThrow();
        assertThat(search(cursor, direction).warning()).isEmpty();
        deleteBefore(4);
        assertThat(search(cursor, direction).warning().orElseThrow()).contains("were deleted");
    }

    @Test
    void tailWarnsOfDeletionButFollowsCompaction() throws IOException {
        String cursor = tail("").cursor().orElseThrow();
        fixture.publish(record("b", "2"), record("b", "3"));
        fixture.compactAfter(DAY);
        deleteBefore(4);
        assertThat(tail(cursor).warning()).isEmpty();
        deleteBefore(6);
        assertThat(tail(cursor).warning().orElseThrow()).contains("were deleted");
    }

    @Test
    void fetchReportsTheCompactionLimit() {
        fixture.publish(record("b", "2"));
        assertThat(fixture.node
                        .broker()
                        .reader()
                        .fetch(TOPIC, 0, 5, 1, 1, Duration.ZERO)
                        .join()
                        .compactionLimit())
                .isEqualTo(4);
    }
}
